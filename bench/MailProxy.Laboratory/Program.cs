using System.Globalization;
using MailProxy.Laboratory;

// The scripts in bench/ start this program. Each result is a line of JSON.
switch (args)
{
    case ["formats", var folder, var users, .. var postgres]:
        await new FormatsRun(folder, Number(users), postgres.FirstOrDefault()).RunAsync();
        return 0;
    case ["single-instance", var folder, var messages]:
        await SingleInstanceRun.RunAsync(folder, Number(messages));
        return 0;
    default:
        await Console.Error.WriteLineAsync("usage: formats FOLDER USERS [CONNECTION-STRING] | single-instance FOLDER MESSAGES");
        return 2;
}

static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
