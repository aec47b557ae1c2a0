using System.IO.Pipelines;

namespace MailProxy.Http.Hosting;

/// <summary>What connection middleware puts in place of a connection's own pipes.</summary>
internal sealed record ConnectionPipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;
