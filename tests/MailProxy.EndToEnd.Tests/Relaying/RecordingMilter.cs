using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using MailProxy.EndToEnd.Tests.Rig;
using MailProxy.Testing;

namespace MailProxy.EndToEnd.Tests.Relaying;

/// <summary>A milter that uses the real libmilter. It makes every kind of change to each message, and records what it was told about the session.</summary>
internal sealed class RecordingMilter : WatchedProcess
{
    private const string Python = "/usr/bin/python3";

    private const string Script =
        """
        import json, sys
        import Milter

        NAMES = 'j _ {client_addr} {client_name} {client_ptr} {daemon_addr} {mail_addr} {rcpt_addr}'.split()

        class Recorder(Milter.Base):
            def note(self, step, *words):
                with open(sys.argv[2], 'a') as file:
                    json.dump([step] + [str(word) for word in words] + [name + '=' + str(self.getsymval(name)) for name in NAMES], file)
                    file.write('\n')
                return Milter.CONTINUE

            def connect(self, name, family, address):
                return self.note('connect', name, address[0])

            def hello(self, name):
                return self.note('helo', name)

            def envfrom(self, address, *parameters):
                return self.note('mail', address)

            def envrcpt(self, address, *parameters):
                return self.note('rcpt', address)

            def header(self, name, value):
                return self.note('header', name, value)

            def eom(self):
                self.addheader('X-Last', 'by a milter,\n\tfolded\n and again')
                self.addheader('X-Empty', '')
                self.addheader('X-First', 'behind the own field of the server', 1)
                self.addheader('X-Third', 'further down', 3)
                self.addheader('X-Far', 'beyond the end', 99)
                self.chgheader('Subject', 1, 'changed')
                self.chgheader('Received', 2, '')
                self.chgheader('X-Gone', 1, '')
                self.chgheader('x-new', 3, 'added')
                self.addheader('X-Top', 'above all', 0)
                self.replacebody(b'another\nbody\r\nwithout end')
                return Milter.ACCEPT

        Milter.factory = Recorder
        Milter.set_flags(Milter.ADDHDRS + Milter.CHGHDRS + Milter.CHGBODY)
        Milter.runmilter('recorder', sys.argv[1], 3600)
        """;

    private readonly string _notes;

    private RecordingMilter(ProcessStartInfo start, string notes)
        : base(start) => _notes = notes;

    /// <summary>Starts the milter on a UNIX socket that every user may open, and waits until it listens.</summary>
    public static async Task<RecordingMilter> StartAsync(TempDirectory folder, string socket)
    {
        var script = folder.File("recorder.py");
        await File.WriteAllTextAsync(script, Script);
        var notes = folder.File("notes");
        string[] command = [.. Programs.OwnSession, Python, script, "unix:" + socket, notes];
        var milter = new RecordingMilter(new ProcessStartInfo(command[0], command[1..]), notes);
        await milter.ListensAsync(new UnixDomainSocketEndPoint(socket));
        File.SetUnixFileMode(socket, (UnixFileMode)0b111_111_111);
        return milter;
    }

    /// <summary>Returns what the milter was told about sessions since the last call, one line for each step.</summary>
    public IReadOnlyList<string> TakeNotes()
    {
        var lines = File.Exists(_notes) ? File.ReadAllLines(_notes) : [];
        File.Delete(_notes);
        return [.. lines.Select(line => string.Join(" | ", JsonSerializer.Deserialize<string[]>(line)!))];
    }
}
