using MailProxy.Dev;

namespace MailProxy.Commands;

/// <summary><c>mailproxy dev</c>: runs a complete mail cluster.</summary>
internal static class DevCommand
{
    public static Command Create()
    {
        var portBase = new Option<int>("--port-base")
        {
            Description = "Added to every standard port: 1000 makes IMAP 1143, HTTP 8080, Consul 8500.",
            DefaultValueFactory = _ => 1000,
        };
        var data = new Option<DirectoryInfo>("--data")
        {
            Description = "Where mail, users, keys and Consul's values stay between runs.",
            DefaultValueFactory = _ => new DirectoryInfo("mailproxy-dev"),
        };
        var stores = new Option<int>("--stores") { Description = "How many reference stores to run, 1 to 9.", DefaultValueFactory = _ => 2 };
        var log = new Option<string>("--log") { Description = "Log level: debug, information, warning.", DefaultValueFactory = _ => "information" };
        var oneProcess = new Option<bool>("--one-process")
        {
            Description = "Run the stores in the proxy's process. The cluster starts faster, but a store cannot be killed alone.",
        };
        var demo = new Option<bool>("--demo")
        {
            Description = "A busy cluster for the web console: two proxies, 150 users, traffic and a few failures. Its data are in mailproxy-demo.",
        };
        CommandChecks.RequireNumber(portBase, 0, 55_000);
        CommandChecks.RequireNumber(stores, 1, 9);
        log.AcceptOnlyFromAmong("debug", "information", "warning");
        var command = new Command("dev", "Run a whole cluster: Consul-compatible agent, directory, stores, proxy. Loopback only.")
        {
            portBase, data, stores, log, oneProcess, demo,
        };
        command.SetAction((parsed, _) =>
        {
            T Value<T>(Option<T> option, T ofDemo) =>
                parsed.GetValue(demo) && parsed.GetResult(option) is { Implicit: true } ? ofDemo : parsed.GetValue(option)!;
            return NodeRunner.RunAsync(
                () => new DevSettings(
                    parsed.GetValue(portBase), Value(data, new("mailproxy-demo")).FullName, Value(stores, 3), Value(log, "warning"), parsed.GetValue(oneProcess))
                { IsDemo = parsed.GetValue(demo) },
                DevCluster.StartAsync);
        });
        return command;
    }
}
