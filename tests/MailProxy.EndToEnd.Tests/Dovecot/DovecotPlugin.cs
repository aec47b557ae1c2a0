namespace MailProxy.EndToEnd.Tests.Dovecot;

/// <summary>A plugin that many sites load, with the least lines that make it work.</summary>
/// <param name="Name">Its name in Dovecot 2.3.</param>
/// <param name="Setting">For 2.3: the lines in the section <c>plugin</c>.</param>
/// <param name="Setting24">The lines for 2.4.</param>
internal sealed record DovecotPlugin(string Name, string Setting, string Setting24)
{
    // The manual's dovecot.conf has acl_user only for 2.3. For 2.4, the text below it says to add that.
    public static DovecotPlugin Acl { get; } = new("acl", "acl = vfile", "acl_driver = vfile\nacl_user = %{user}");

    /// <summary>For Maildirs. It limits nothing without a <c>quota_rule</c>.</summary>
    public static DovecotPlugin Quota { get; } = new("quota", "quota = maildir:User", "quota User {\n  driver = maildir\n}");

    public static DovecotPlugin Zlib { get; } = new("zlib", "zlib_save = gz", "mail_compress_write_method = gz");

    public string Name24 => Name == "zlib" ? "mail_compress" : Name;

    public bool HasImapPart => Name is "acl" or "quota";

    /// <summary>A quota for any mail format.</summary>
    public static DovecotPlugin MessageQuota(int messages) => new(
        "quota",
        $"quota = count:User\nquota_vsizes = yes\nquota_rule = *:messages={messages}",
        $"quota User {{\n}}\nquota_message_count = {messages}");

    public static DovecotPlugin LazyExpunge(string folder) =>
        new("lazy_expunge", $"lazy_expunge = {folder}", $"lazy_expunge_mailbox = {folder}");

    /// <summary>With one key for all users. The arguments are paths of PEM files.</summary>
    public static DovecotPlugin MailCrypt(string publicKey, string privateKey) => new(
        "mail_crypt",
        $"mail_crypt_global_public_key = <{publicKey}\nmail_crypt_global_private_key = <{privateKey}\n"
            + "mail_crypt_save_version = 2",
        $"crypt_global_public_key_file = {publicKey}\n"
            + $"crypt_global_private_key main {{\n  crypt_private_key_file = {privateKey}\n}}");
}
