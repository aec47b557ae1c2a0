using Xunit.Runner.InProc.SystemConsole;

namespace MailProxy.Fuzz.Tests;

/// <summary>The commands that <c>tests/chaos/fuzz</c> uses. Other arguments go to xunit.</summary>
internal static class Program
{
    private static int Main(string[] args) => args switch
    {
        ["names"] => PrintNames(),
        ["prepare" or "serve" or "replay", var name, ..] when !FuzzTarget.All.ContainsKey(name) => Refuse(name),
        ["prepare", var name, var folder] => Prepare(name, folder),
        ["serve", var name, var log] => Serve(name, log),
        ["replay", var name, .. var files] => Replay(name, files),
        _ => ConsoleRunner.Run(args).GetAwaiter().GetResult(),
    };

    private static int PrintNames()
    {
        Console.WriteLine(string.Join('\n', FuzzTarget.All.Keys));
        return 0;
    }

    private static int Refuse(string name)
    {
        Console.Error.WriteLine($"There is no target '{name}'. Use one of: {string.Join(' ', FuzzTarget.All.Keys)}");
        return 2;
    }

    // Writes the seeds and AFL's dictionary, and makes the copy of this program in the folder report its coverage.
    private static int Prepare(string name, string folder)
    {
        using var target = FuzzTarget.All[name]();
        var seeds = System.IO.Directory.CreateDirectory(Path.Combine(folder, "seeds")).FullName;
        foreach (var (number, seed) in target.Seeds().DistinctBy(Convert.ToHexString).Index())
        {
            File.WriteAllBytes(Path.Combine(seeds, $"{number:d4}"), seed);
        }

        File.WriteAllLines(
            Path.Combine(folder, "words"),
            target.Words().Concat(["\r\n", "4294967295", "2147483648", "9223372036854775807"]).Where(word => word.Length is > 1 and <= 32).Distinct()
                .Select(word => $"\"{string.Concat(Encoding.Latin1.GetBytes(word).Select(octet => $"\\x{octet:x2}"))}\""));
        foreach (var assembly in target.TracedAssemblies)
        {
            SharpFuzz.Fuzzer.Instrument(
                Path.Combine(folder, "program", $"{assembly}.dll"),
                type => target.Traced.Any(prefix => type.StartsWith($"MailProxy.{prefix}", StringComparison.Ordinal)), SharpFuzz.Options.Value);
        }

        return 0;
    }

    // The inputs run in a second process, so that fuzzing goes on after a hang or a stack overflow.
    private static int Serve(string name, string log)
    {
        var target = new Lazy<FuzzTarget>(() => Coverage.Without(FuzzTarget.All[name]));
        SharpFuzz.Fuzzer.OutOfProcess.Run(stream =>
        {
            using var input = new MemoryStream();
            stream.CopyTo(input);
            try
            {
                Trial.Run(target.Value, input.ToArray());
            }
            catch (Exception finding)
            {
                // A finding may depend on earlier inputs. A replay would not show it then.
                if (!File.Exists(log) || new FileInfo(log).Length < 10_000_000)
                {
                    File.AppendAllText(log, $"{finding}\n\n");
                }

                throw;
            }
        });
        return 0;
    }

    private static int Replay(string name, string[] files)
    {
        using var target = FuzzTarget.All[name]();
        var findings = 0;
        foreach (var file in files)
        {
            var input = File.ReadAllBytes(file);
            try
            {
                Trial.Run(target, input);
            }
            catch (Exception finding)
            {
                Console.WriteLine($"{file}\n{finding}\n");
                findings++;
            }
        }

        Console.WriteLine($"{name}: {files.Length} inputs replayed, {findings} findings");
        return Math.Min(findings, 1);
    }
}
