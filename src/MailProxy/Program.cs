using MailProxy.Moves.Copying;
using MailProxy.Transport.Linux.OpenSsl;

OpenSslFiles.TellDotnet();
return await (args switch
{
    ["proxy", ..] => MailProxyCommand.RunProxyAsync(args),
    [CopyGuard.Verb, var command, .. var arguments] => CopyGuard.RunAsync(command, arguments, TimeProvider.System),
    _ => MailProxyCommand.RunAsync(args),
});
