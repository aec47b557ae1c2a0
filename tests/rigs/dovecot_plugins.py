"""The least lines that make each of Dovecot's plugins work. A plugin goes by its name in 2.3."""
from collections.abc import Iterable
from typing import Literal

Version = Literal["2.3", "2.4"]
Plugin = Literal["acl", "lazy_expunge", "mail_crypt", "quota", "sieve", "zlib"]

_SETTINGS: dict[Plugin, dict[Version, str]] = {
    "acl": {"2.3": "acl = vfile", "2.4": "acl_driver = vfile"},
    "lazy_expunge": {"2.3": "lazy_expunge = Expunged", "2.4": "lazy_expunge_mailbox = Expunged"},
    "mail_crypt": {
        "2.3": "mail_crypt_global_public_key = </etc/dovecot/crypt.pub\n"
               "mail_crypt_global_private_key = </etc/dovecot/crypt.key\nmail_crypt_save_version = 2",
        "2.4": "crypt_global_public_key_file = /etc/dovecot/crypt.pub\n"
               "crypt_global_private_key main {\ncrypt_private_key_file = /etc/dovecot/crypt.key\n}"},
    "quota": {"2.3": "quota = count:user\nquota_vsizes = yes", "2.4": "quota user {\n}"},
    "sieve": {"2.3": "", "2.4": "sieve_script personal {\npath = ~/sieve\nactive_path = ~/.dovecot.sieve\n}"},
    "zlib": {"2.3": "zlib_save = gz", "2.4": "mail_compress_write_method = gz"},
}
_FOR_ONE_PROTOCOL = {"acl": ("imap", "imap_acl"), "quota": ("imap", "imap_quota"), "sieve": ("lmtp", "sieve")}
_RENAMED_IN_2_4 = {"zlib": "mail_compress"}


def plugin_lines(version: Version, plugins: Iterable[Plugin]) -> str:
    general = by_protocol = ""
    for plugin in plugins:
        settings = _SETTINGS[plugin][version]
        general += f"plugin {{\n{settings}\n}}\n" if version == "2.3" else f"{settings}\n"
        if plugin != "sieve":
            general += _load(version, plugin)
        if plugin in _FOR_ONE_PROTOCOL:
            protocol, library = _FOR_ONE_PROTOCOL[plugin]
            by_protocol += f"protocol {protocol} {{\n{_load(version, library)}}}\n"
    # In 2.3, a protocol's list inherits only what stands before it.
    return general + by_protocol


def _load(version: Version, library: str) -> str:
    if version == "2.3":
        return f"mail_plugins = $mail_plugins {library}\n"
    return f"mail_plugins {{\n{_RENAMED_IN_2_4.get(library, library)} = yes\n}}\n"
