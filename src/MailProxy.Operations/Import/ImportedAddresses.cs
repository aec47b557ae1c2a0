using MailProxy.Directory.Editing;
using MailProxy.Directory.Providers.File;

namespace MailProxy.Operations.Import;

/// <summary>
/// Checks the names and aliases that an import would add. The users' file refuses the same faults, but names its own lines and repeats the values.
/// </summary>
public static class ImportedAddresses
{
    /// <summary>Returns the errors, each with its line in the imported file.</summary>
    public static IReadOnlyList<string> Check(IEnumerable<ImportedUser> users, UsersDocument document)
    {
        var added = users.Where(user => !document.Has(user.Name)).ToList();
        var domains = added.Select(user => user.Name[(user.Name.LastIndexOf('@') + 1)..]).ToHashSet(StringComparer.Ordinal);
        var defaultDomain = document.DefaultDomainWith(domains);
        var lines = new Dictionary<AddressName, int>();
        var errors = new List<string>();
        foreach (var user in added)
        {
            foreach (var (index, text) in user.Aliases.Prepend(user.Name).Index())
            {
                if (ProblemOf(text, isAlias: index > 0, user.Line) is { } problem)
                {
                    errors.Add($"line {user.Line}: {(index == 0 ? "the name" : $"alias {index}")} {problem}");
                }
            }
        }

        return errors;

        string? ProblemOf(string text, bool isAlias, int line)
        {
            var address = isAlias && text.StartsWith('@') && AddressName.ParseDomain(text[1..]) is { } whole
                ? new AddressName("", whole) : AddressName.Parse(text, defaultDomain);
            if (address is null)
            {
                return "is not of the form user@domain";
            }

            if (!domains.Contains(address.Domain) && !document.HasDomain(address.Domain))
            {
                return "has a domain that no user has. Correct it, or add it to \"domains\" in the users' file";
            }

            if (document.Had(address))
            {
                return "is in the users' file already, as a name or an alias; keep one";
            }

            // A user may have both forms of an international address.
            return lines.TryAdd(address, line) || (lines[address] == line && address.InLetters is not null)
                ? null : $"is in line {lines[address]} already; keep one";
        }
    }
}
