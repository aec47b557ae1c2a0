using MailProxy.MoveApi;
using MailProxy.Transport.Serving;

namespace MailProxy.Operations.Diagnostics;

/// <summary>Explains why logins were refused: too many wrong passwords, or the reason for the last refusal.</summary>
internal static class RefusalDiagnosis
{
    // Mail programs with an old password try again every few minutes. So a refusal more than an hour ago is not what the user complains about.
    private static readonly TimeSpan Recent = TimeSpan.FromHours(1);

    // A mail program that has not tried for so long has been corrected, or is switched off.
    private static readonly TimeSpan Retry = TimeSpan.FromMinutes(15);

    /// <summary>Returns null if no login was refused.</summary>
    public static Diagnosis? Of(IReadOnlyList<AdminUser> nodes, DateTimeOffset now, string config)
    {
        List<AdminRefused> refused =
            [.. nodes.SelectMany(node => node.Refused.Select(login => login with { LoggedIn = LoginAfter(login, node, nodes) }))];
        return OfThrottle(nodes, refused, now, config) ?? OfLast(nodes, refused, now);
    }

    private static Diagnosis? OfThrottle(IReadOnlyList<AdminUser> nodes, List<AdminRefused> refused, DateTimeOffset now, string config)
    {
        var all = nodes.SelectMany(node => node.HeldBack.Select(held => (node.Node, Held: held)))
            .Where(one => !refused.Exists(login => login.LoggedIn > one.Held.Last && AddressOf(login.Client) == AddressOf(one.Held.Client)))
            .OrderByDescending(one => one.Held.Last).ToList();
        if (all is not [var (node, last), ..])
        {
            return null;
        }

        var user = nodes[0].Name;
        var effect = last.WaitSeconds > 0
            ? string.Create(CultureInfo.InvariantCulture, $"{node} delays all logins of {user} from {last.Client}, the last one by {last.WaitSeconds:0} s")
            : $"{node} refuses all logins of {user} from {last.Client}, even with the right password";

        // After too many wrong passwords, all the user's programs are refused. The operator needs to know which program sends the wrong password.
        HashSet<ClientNetwork?> places = [.. all.Select(one => AddressOf(one.Held.Client))];
        var wrong = nodes.SelectMany(node => node.Refused).Where(login => IsWrongPassword(login) && login.LoggedIn is null && now - login.Last < Recent)
            .OrderByDescending(login => places.Contains(AddressOf(login.Client))).ThenByDescending(login => login.Last).FirstOrDefault();

        // If somebody guesses passwords of several users from one address, the address itself is blocked. To end this block, the command must name the address.
        var address = last.Code == AdminCodes.AddressBlocked ? $" --client {last.Client.Split('/')[0]}" : "";
        var unblock = $"mailproxy user unblock {ShellWord.Of(user)}{address}{config}";
        if (wrong is null)
        {
            return new(
                WhyCause.Throttled,
                $"Too many wrong passwords ({last.Reason}): {effect}, since {Diagnosis.Time(last.Since)}.",
                $"To let the user in: {unblock}");
        }

        return new(
            WhyCause.Throttled,
            $"Too many wrong passwords: {ProgramOf(wrong)} sends a wrong one, the last time {Diagnosis.Ago(wrong.Last, now)}, so {effect}.",
            $"First correct the password in that program, then let the user in: {unblock}");
    }

    private static Diagnosis? OfLast(IReadOnlyList<AdminUser> nodes, List<AdminRefused> refused, DateTimeOffset now)
    {
        var user = nodes[0].Name;
        var lastLogin = refused.Select(login => login.LoggedIn).Concat(nodes.SelectMany(node => node.Last).Select(login => (DateTimeOffset?)login.Since)).Max();
        if (refused.Count == 0)
        {
            return null;
        }

        if (refused.Where(login => login.LoggedIn is null && !IsOver(login, lastLogin, now)).MaxBy(login => login.Last) is not { } last)
        {
            return lastLogin is not { } at ? null : new(
                WhyCause.None, $"Nothing keeps {user} from logging in: the last login was {Diagnosis.Ago(at, now)}, after the last refused one.");
        }

        if (last.Reason == "throttled")
        {
            // The last login was throttled because of earlier wrong passwords. So the cause to report is the most recent wrong password.
            last = refused.Where(login => IsWrongPassword(login) && login.LoggedIn is null && now - login.Last < Recent).MaxBy(login => login.Last) ?? last;
        }

        var when = $"{Diagnosis.Ago(last.Last, now)} by {last.Protocol} from {last.Client ?? "this machine"}{(last.Program is null ? "" : $" ({last.Program})")}";
        if (LoginName.BlankOf(last.Name) is { } blank)
        {
            return new(WhyCause.Name, $"The mail client sends the name with {blank}, '{last.Name}', so its logins are refused; the last time {when}.");
        }

        var (cause, reason) = RefusalReason.Of(last);
        var isIn = nodes.Any(node => node.Sessions > 0) ? $" {user} has open sessions, perhaps of another program." : "";
        return new(cause, $"{reason}: the last {(last.Name.Length > 0 ? "refused login" : "attempt")} was {when}.{isIn}");
    }

    // A later login, from anywhere, shows that the directory and the store work. But one mail program may still have a fault.
    private static bool IsOver(AdminRefused login, DateTimeOffset? lastLogin, DateTimeOffset now)
    {
        var code = login.Code;
        var isOfProgram = RefusalReason.Of(login).Cause is WhyCause.WrongPassword or WhyCause.ClientTls
            || code == AdminCodes.NotAllowed || LoginName.BlankOf(login.Name) is not null;
        return lastLogin > login.Last && (!isOfProgram || now - login.Last > Retry);
    }

    // Returns the last time at which the user logged in after this refusal. Returns null if the user has not logged in since then.
    private static DateTimeOffset? LoginAfter(AdminRefused login, AdminUser refusedBy, IReadOnlyList<AdminUser> nodes)
    {
        var sessions = nodes.Where(node => node != refusedBy || login.Name.Length == 0).SelectMany(node => node.Open)
            .Where(open => open.Since > login.Last && open.Protocol.TrimEnd('s') == login.Protocol.TrimEnd('s')
                && AddressOf(open.Client) == AddressOf(login.Client));
        return sessions.Select(open => (DateTimeOffset?)open.Since).Append(login.LoggedIn).Max();
    }

    private static bool IsWrongPassword(AdminRefused login) => RefusalReason.Of(login).Cause == WhyCause.WrongPassword && login.Reason != "throttled";

    private static string ProgramOf(AdminRefused login) =>
        $"{login.Program ?? $"a program without a name ({login.Protocol})"} at {(IPEndPoint.TryParse(login.Client ?? "", out var client) ? client.Address : "this machine")}";

    // The text is an address with its port (192.0.2.1:50552), an address (192.0.2.1), or a network (2001:db8:1:2::/64).
    private static ClientNetwork? AddressOf(string? client) =>
        IPEndPoint.TryParse(client?.Split('/')[0] ?? "", out var endPoint) ? ClientNetwork.Of(endPoint) : null;
}
