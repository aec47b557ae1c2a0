namespace MailProxy.Operations.Diagnostics;

/// <summary>Prints the second part of <c>mailproxy user why</c>: what each proxy knows about the user's logins.</summary>
internal static class WhyText
{
    private const int MostRefused = 10;

    public static string Of(IReadOnlyList<AdminUser> nodes)
    {
        var text = new StringBuilder();
        Add("account", ByNode(nodes, AccountOf));
        Add("route", ByNode(nodes, RouteOf));
        Add("store", nodes.SelectMany(node => node.Store.Select(address => $"{address.Address} from {node.Node}: {StateOf(address)}")));
        Add("blocked",
            nodes.SelectMany(
                node => node.HeldBack.Select(
                    held => $"by {node.Node} from {held.Client} since {Diagnosis.Time(held.Since)}, last {Diagnosis.Time(held.Last)}: {held.Reason}"))
            .Concat(nodes.Where(node => node.BlockedBy is not null).Select(node => $"by {node.Node}: {node.BlockedBy}")));
        Add("sessions", nodes.Where(node => node.Sessions > 0).Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Sessions} at {node.Node}")));
        Add("logins", nodes.SelectMany(node => node.Last.Select(login => (node.Node, Login: login))).OrderByDescending(one => one.Login.Since).Take(MostRefused)
            .Select(one => $"{Diagnosis.Time(one.Login.Since)} {one.Login.Protocol} from {one.Login.Client} at {one.Node}").DefaultIfEmpty("no proxy remembers one"));
        var refused = nodes.SelectMany(node => node.Refused.Select(login => (node.Node, Login: login))).OrderByDescending(one => one.Login.Last).ToList();
        Add("refused",
            refused.Count == 0
                ? [] : [string.Create(
                    CultureInfo.InvariantCulture,
                    $"similar refusals share a line; {Math.Min(MostRefused, refused.Count)} of {refused.Count} lines shown, the latest first:")]);
        if (refused.Count > 0)
        {
            var table = new TextTable("LAST", "TIMES", "NODE", "PROTOCOL", "CLIENT", "PROGRAM", "REASON", "DETAIL");
            foreach (var (node, login) in refused.Take(MostRefused))
            {
                table.Add(
                    Diagnosis.Time(login.Last), login.Count.ToString(CultureInfo.InvariantCulture), node, login.Protocol, login.Client, login.Program,
                    login.Reason, login.Detail);
            }

            text.Append(table).Append('\n');
        }

        return text.ToString().TrimEnd('\n');

        void Add(string subject, IEnumerable<string> lines)
        {
            var said = lines.DefaultIfEmpty("none").ToList();
            foreach (var (index, line) in said.Index())
            {
                text.Append((index == 0 ? subject : "").PadRight(11)).Append(ControlCharacters.Escape(line)).Append('\n');
            }
        }
    }

    // If the proxies differ, each line says whose it is.
    private static IEnumerable<string> ByNode(IReadOnlyList<AdminUser> nodes, Func<AdminUser, string> lineOf)
    {
        var lines = nodes.GroupBy(lineOf, node => node.Node).ToList();
        return lines.Select(line => lines.Count == 1 ? line.Key : $"at {string.Join(", ", line)}: {line.Key}");
    }

    // The directory does not know of locks.
    private static string AccountOf(AdminUser node) => node.Locked is null ? InDirectory(node) : $"{InDirectory(node)}; locked by an operator";

    private static string InDirectory(AdminUser node) =>
        $"{node.Name}: {(node.Account.State == "untold" ? "the directory needs the password or a token to say more" : node.Account.State.Replace('_', ' '))}{(node.Account.Detail.Length > 0 ? $" ({node.Account.Detail})" : "")}";

    private static string RouteOf(AdminUser node) => Diagnosis.RouteOf(node) is not { } route ? "none"
        : $"{route.Store ?? "no store"}, by {route.Detail}{(route.Problem is { } problem ? $". {problem}" : "")}";

    private static string StateOf(AdminStoreAddress address) =>
        $"{address.Problem ?? "answers"}{(address.DownSince is { } since ? $"; not used since {Diagnosis.Time(since)}" : "")}{(address.IsOut ? "; taken offline by its checks in Consul or by an operator" : "")}";
}
