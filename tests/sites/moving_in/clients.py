"""IMAP and ManageSieve for the tests of moves, on Python's own imaplib."""
import base64
import imaplib
import re
import socket
import ssl
from dataclasses import dataclass
from datetime import datetime

from rigs.checks import require
from rigs.site import MASTER_PASSWORD, MASTER_USER, PASSWORD
from rigs.waiting import TIMEOUT_SECONDS

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


def encode_name(name):
    """RFC 3501 5.1.3."""
    def shifted(found):
        return "&" + base64.b64encode(found[0].encode("utf-16-be")).decode().rstrip("=").replace("/", ",") + "-"

    return re.sub(r"[^ -~]+", shifted, name.replace("&", "&-"))


def decode_name(name):
    def unshifted(found):
        return base64.b64decode(found[1].replace(",", "/") + "===").decode("utf-16-be") if found[1] else "&"

    return re.sub(r"&([^-]*)-", unshifted, name)


def quoted(text):
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def master_login(user):
    return f"{user}\0{MASTER_USER}\0{MASTER_PASSWORD}".encode()


@dataclass(frozen=True)
class Message:
    flags: frozenset
    date: datetime
    content: bytes


@dataclass
class Folder:
    validity: int
    is_subscribed: bool
    messages: dict


class Imap(imaplib.IMAP4_SSL):
    """A session through the proxy, or at a store's address as the proxies log in there."""

    def __init__(self, user, address="127.0.0.1", is_courier=False):
        super().__init__(address, ssl_context=TLS, timeout=TIMEOUT_SECONDS)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            if address == "127.0.0.1" or is_courier:
                self.login(user, MASTER_PASSWORD if is_courier else PASSWORD)
            else:
                self.authenticate("PLAIN", lambda _: master_login(user))
        except self.error as error:
            self.shutdown()
            raise ConnectionError(error) from error
        own = re.match(r'\(\("([^"]*)" "(.)"', self.namespace()[1][0].decode())
        self.prefix, self.separator = own.groups()

    def ask(self, command, name, *arguments):
        """Returns whether the server has done it."""
        try:
            return self._simple_command(command, quoted(encode_name(name)), *arguments)[0] == "OK"
        except self.abort:
            raise
        except self.error:
            return False

    def put(self, name, content, flags=(), date="01-Jan-2020 12:00:00 +0000"):
        self.literal = content
        return self.ask("APPEND", name, f"({' '.join(flags)})", f'"{date}"')

    def names(self, lines):
        found = {}
        for line in lines:
            if line:
                head, literal = line if isinstance(line, tuple) else (line, None)
                flags, name = re.match(r'\((.*?)\) (?:"\\?."|NIL) (.*)', head.decode()).groups()
                name = literal.decode() if literal else re.sub(r"\\(.)", r"\1", name[1:-1]) if name[0] == '"' else name
                found[decode_name(name)] = flags.lower().split()
        return found

    def open_folder(self, name, readonly=True):
        status, answer = self.select(quoted(encode_name(name)), readonly)
        if status != "OK":
            raise ValueError(f"{name} is listed, but cannot be opened: {answer}")
        return int(answer[0])

    def read_messages(self):
        messages = {}
        parts = self.uid("FETCH", "1:*", "(UID FLAGS INTERNALDATE BODY.PEEK[])")[1]
        for part, rest in zip(parts, parts[1:]):
            if isinstance(part, tuple):
                items = (part[0] + rest).decode()
                flags = frozenset(re.search(r"FLAGS \((.*?)\)", items)[1].lower().split()) - {"\\recent"}
                date = datetime.strptime(re.search(r'INTERNALDATE " ?(.*?)"', items)[1], "%d-%b-%Y %H:%M:%S %z")
                messages[int(re.search(r"UID (\d+)", items)[1])] = Message(flags, date, part[1])
        return messages

    def read_folders(self, leaves_out=()):
        """Returns each folder that can have mail, by its name."""
        subscribed = {name for name, flags in self.names(self.lsub()[1]).items() if "\\noselect" not in flags}
        folders = {}
        for name, flags in self.names(self.list()[1]).items():
            if "\\noselect" not in flags and "\\nonexistent" not in flags and not name.startswith(leaves_out):
                count = self.open_folder(name)
                validity = int(self.response("UIDVALIDITY")[1][-1])
                folders[name] = Folder(validity, name in subscribed, self.read_messages() if count else {})
        return folders


def fill(user, address, folders, size=0):
    """Appends a message for each subject of each folder, with a body of about this size."""
    body = ("x" * 78 + "\r\n") * (1 + size // 80)
    with Imap(user, address) as imap:
        for folder, texts in folders.items():
            imap.ask("CREATE", folder)
            for text in texts:
                require(imap.put(folder, f"Subject: {text}\r\n\r\n{body}".encode()), f"{user} cannot append to {folder}")


def subjects(user, address="127.0.0.1"):
    """Returns the subjects in each folder that has mail."""
    with Imap(user, address) as imap:
        folders = imap.read_folders()
    return {name: [one.content.split()[1].decode() for one in folder.messages.values()] for name, folder in folders.items() if folder.messages}


def put_script(user, address, name, text):
    """Stores a Sieve script and activates it."""
    def run(stream, command):
        stream.write(command)
        stream.flush()
        while not (line := stream.readline()).startswith(b"OK"):
            if not line or line.startswith((b"NO", b"BYE")):
                raise ValueError(f"{command[:30]}: {line} {text}")

    with socket.create_connection((address, 4190), TIMEOUT_SECONDS) as plain:
        with plain.makefile("rwb") as stream:
            run(stream, b"")
            run(stream, b"STARTTLS\r\n")
        with TLS.wrap_socket(plain) as encrypted, encrypted.makefile("rwb") as stream:
            run(stream, b"")
            run(stream, b'AUTHENTICATE "PLAIN" "%s"\r\n' % base64.b64encode(master_login(user)))
            run(stream, b'PUTSCRIPT "%s" {%d+}\r\n%s\r\n' % (name.encode(), len(text.encode()), text.encode()))
            run(stream, b'SETACTIVE "%s"\r\n' % name.encode())
