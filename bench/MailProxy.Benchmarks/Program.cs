using System.Globalization;
using BenchmarkDotNet.Running;
using MailProxy.Benchmarks;
using MailProxy.Benchmarks.Scale;
using MailProxy.Benchmarks.Servers;
using MailProxy.Benchmarks.Sessions;

switch (args)
{
    case ["consul", var port]:
        return await ScriptConsul.RunAsync(int.Parse(port, CultureInfo.InvariantCulture));
    case ["scale", var forProxies, var forCommands]:
        return await ScaleRun.RunAsync(forProxies, forCommands);
    case ["sessions", var configuration, var count]:
        return await SessionsInMemory.RunAsync(configuration, int.Parse(count, CultureInfo.InvariantCulture));
    case ["customers", var configuration, var count]:
        return await ManyCustomers.RunAsync(configuration, int.Parse(count, CultureInfo.InvariantCulture));
    case ["many-servers"]:
        return ManyServers.Run(Console.Out);
}

var summaries = BenchmarkSwitcher.FromAssembly(typeof(BenchmarkConfig).Assembly).Run(args, new BenchmarkConfig()).ToList();

// BenchmarkDotNet only prints the exception of a failed benchmark, so set the exit code here.
return summaries.All(summary => !summary.HasCriticalValidationErrors && summary.Reports.All(report => report.Success)) ? 0 : 1;
