namespace MailProxy.Directory.Providers.Ldap;

/// <summary>Finds out whether an LDAP entry is a user, a group or a contact. Users, groups and contacts can all have a mail address.</summary>
internal static class EntryKinds
{
    // The object classes of groups, from RFC 4519 3.5 and 3.6, RFC 2307 4, Active Directory, 389 Directory Server, FreeIPA, config/mailproxy.schema, and the
    // schemas for Courier, Postfix and iRedMail.
    private static readonly FrozenSet<string> Groups = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "group", "groupOfNames", "groupOfUniqueNames", "groupOfMembers", "groupOfEntries", "groupOfURLs", "posixGroup", "nisMailAlias", "mailGroup",
        "ipaUserGroup", "sambaGroupMapping",
        "msExchDynamicDistributionList", "rfc822MailGroup", "mailList", "mailAlias", "mailProxyGroup");

    // The object classes of entries that can log in. An entry that can log in is a user, even if it also has the class of a group.
    private static readonly FrozenSet<string> People = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "person", "user", "account", "posixAccount", "mailUser", "mailProxyUser");

    /// <param name="member">The name of the attribute that lists a group's members. The name may be empty.</param>
    public static EntryKind Of(LdapEntry entry, string member)
    {
        var classes = entry[AccountReader.ObjectClass];
        if (classes.Contains("contact", StringComparer.OrdinalIgnoreCase))
        {
            return EntryKind.Contact;
        }

        // Some servers return the member attribute even if it has no values. Such an entry is an empty group.
        return entry.Values.ContainsKey(member) || (classes.Any(Groups.Contains) && !classes.Any(People.Contains)) ? EntryKind.Group : EntryKind.User;
    }
}

internal enum EntryKind
{
    /// <summary>The entry is a user, or its kind is not known.</summary>
    User,

    /// <summary>The entry is a group or an alias. A group never has a mailbox. Mail for a group goes to its members, and to nobody if there are none.</summary>
    Group,

    /// <summary>The entry is a person whose mailbox is hosted by another mail service.</summary>
    Contact,
}
