namespace MailProxy.Directory.Passwords;

/// <summary>The hash methods of crypt(5). A hash's prefix identifies its method.</summary>
internal enum CryptMethod
{
    /// <summary>MailProxy does not know or does not accept the method of the hash.</summary>
    Unknown,

    /// <summary>The traditional method. Its hashes contain no <c>$</c>. They have 13 characters, or more if the password has over eight octets.</summary>
    Des,

    /// <summary>MD5, whose hashes begin with <c>$1$</c>.</summary>
    Md5,

    /// <summary>SHA-256, whose hashes begin with <c>$5$</c>.</summary>
    Sha256,

    /// <summary>SHA-512, whose hashes begin with <c>$6$</c>.</summary>
    Sha512,

    /// <summary>bcrypt, whose hashes begin with <c>$2a$</c>, <c>$2b$</c> or <c>$2y$</c>.</summary>
    Bcrypt,

    /// <summary>yescrypt, whose hashes begin with <c>$y$</c>, as in /etc/shadow of Debian 11 and later.</summary>
    Yescrypt,
}
