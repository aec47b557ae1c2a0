return await (args is ["proxy", ..] ? MailProxyCommand.RunProxyAsync(args) : MailProxyCommand.RunAsync(args));
