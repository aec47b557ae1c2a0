"""Mail clients for bench/load. They time each step, and check every message that they read against the digest in its header."""
import asyncio
import base64
import collections
import contextlib
import hashlib
import re
import time

LIMIT = 5  # Seconds that a protocol step may take. DATA and RETR get one more second for each 3,000 octets.
PATIENCE = 60
THUNDERBIRD = ("(UID RFC822.SIZE FLAGS BODY.PEEK[HEADER.FIELDS (From To Cc Bcc Subject Date Message-ID Priority X-Priority References Newsgroups In-Reply-To "
               "Content-Type Reply-To)])")
APPLE_MAIL = "(INTERNALDATE UID RFC822.SIZE FLAGS BODYSTRUCTURE BODY.PEEK[HEADER])"


class Failure(Exception):
    pass


class Tally:
    """Collects the timings and errors of all sessions of one run."""

    def __init__(self):
        self.seconds, self.late, self.errors = collections.defaultdict(list), collections.Counter(), collections.Counter()
        self.sessions, self.failed = collections.Counter(), collections.Counter()  # The key is the name of the user's store.
        self.checked, self.damaged = 0, 0

    def add(self, step: str, began: float, limit: float = LIMIT):
        took = time.monotonic() - began
        self.seconds[step].append(took)
        self.late[step] += took > limit

    def check(self, message: bytes):
        header, _, body = message.partition(b"\r\n\r\n")
        self.checked += 1
        stamp = re.search(rb"X-Load: (\S+) (\w+)", header)
        self.damaged += not stamp or stamp[2].decode() != digest(stamp[1], body) or float(stamp[1]) > time.time()


def digest(sent: bytes, body: bytes) -> str:
    return hashlib.sha256(sent + body).hexdigest()


def message(chance, octets: int, sender: str) -> bytes:
    text = base64.b64encode(chance.randbytes(max(octets - 250, 57) * 57 // 78))
    body, sent = b"".join(text[at:at + 76] + b"\r\n" for at in range(0, len(text), 76)), f"{time.time() - 0.001:.3f}"
    return (f"From: <{sender}>\r\nSubject: load\r\nDate: {time.strftime('%d %b %Y %H:%M:%S +0000', time.gmtime())}\r\n"
            f"Message-ID: <{chance.getrandbits(64):x}@example.net>\r\nX-Load: {sent} {digest(sent.encode(), body)}\r\n\r\n").encode() + body


class Session:
    def __init__(self, tally: Tally, protocol: str, reader, writer):
        self.tally, self.protocol, self.reader, self.writer = tally, protocol, reader, writer

    async def line(self) -> bytes:
        return await self.reader.readuntil(b"\r\n")

    async def ask(self, step: str, command: str | bytes | None, read, began: float = 0):
        """Sends a command, reads the answer with `read`, and records the time. Returns the result of `read`."""
        began = began or time.monotonic()
        self.writer.write(b"" if command is None else command if isinstance(command, bytes) else command.encode() + b"\r\n")
        answer = await read(self)
        octets = len(command) if step == "DATA" else len(answer) if step == "RETR" else 0
        self.tally.add(f"{self.protocol} {step}", began, LIMIT + octets / 3_000)
        return answer


@contextlib.asynccontextmanager
async def connected(tally: Tally, protocol: str, port: int, due: float, greeting):
    """Connects, and reads the greeting. Its time counts from the session's scheduled start, so that delays still show if the load generator falls behind."""
    async with asyncio.timeout(PATIENCE):
        reader, writer = await asyncio.open_connection("127.0.0.1", port, limit=2**23)
        try:
            session = Session(tally, protocol, reader, writer)
            await session.ask("greeting", None, greeting, due)
            yield session
        finally:
            writer.close()


async def smtp_reply(session: Session):
    while (line := await session.line())[3:4] == b"-":
        pass
    if line[:1] not in b"23":
        raise Failure(line[:9].decode())


async def pop3_line(session: Session) -> bytes:
    if not (line := await session.line()).startswith(b"+OK"):
        raise Failure(line[:16].decode().strip())
    return line


async def pop3_text(session: Session) -> bytes:
    await pop3_line(session)
    return (await session.reader.readuntil(b"\r\n.\r\n"))[:-3]


async def imap_answer(session: Session) -> bytes:
    answer = b""
    while True:
        answer += (line := await session.line())
        while literal := re.search(rb"\{(\d+)\}\r\n$", line):
            answer += await session.reader.readexactly(int(literal[1]))
            answer += (line := await session.line())
        if line.startswith((b"a OK", b"+ ")):
            return answer
        if line.startswith(b"a "):
            raise Failure(line[:20].decode().strip())


async def send(tally: Tally, port: int, due: float, sender: str, recipients: list[str], content: bytes, logs_in: bool = False):
    async with connected(tally, "submission" if logs_in else "MX", port, due, smtp_reply) as session:
        await session.ask("EHLO", "EHLO load.example.net", smtp_reply)
        if logs_in:
            await session.ask("AUTH", "AUTH PLAIN " + base64.b64encode(f"\0{sender}\0secret".encode()).decode(), smtp_reply)
        await session.ask("MAIL", f"MAIL FROM:<{sender}>", smtp_reply)
        for recipient in recipients:
            await session.ask("RCPT", f"RCPT TO:<{recipient}>", smtp_reply)
        began = time.monotonic()
        session.writer.write(b"DATA\r\n")
        await smtp_reply(session)
        await session.ask("DATA", content + b".\r\n", smtp_reply, began)
        await session.ask("QUIT", "QUIT", smtp_reply)


async def check(tally: Tally, port: int, due: float, user: str) -> list[bytes]:
    """Fetches and deletes all of the user's messages by POP3, and returns them."""
    async with connected(tally, "POP3", port, due, pop3_line) as session:
        await session.ask("USER", f"USER {user}", pop3_line)
        await session.ask("PASS", "PASS secret", pop3_line)
        messages = []
        for number in range(1, int((await session.ask("STAT", "STAT", pop3_line)).split()[1]) + 1):
            messages.append(await session.ask("RETR", f"RETR {number}", pop3_text))
            tally.check(messages[-1])
            await session.ask("DELE", f"DELE {number}", pop3_line)
        await session.ask("QUIT", "QUIT", pop3_line)
        return messages


async def read(tally: Tally, port: int, due: float, user: str, headers: str, idle_seconds: float):
    """Lists the folders by IMAP, reads up to three new messages, marks all new messages as seen, and waits in IDLE."""
    async with connected(tally, "IMAP", port, due, Session.line) as session:
        async def ask(step, command):
            return await session.ask(step, f"a {command}", imap_answer)

        await ask("LOGIN", f"LOGIN {user} secret")
        await ask("LIST", 'LIST "" * RETURN (STATUS (MESSAGES UNSEEN))')
        await ask("SELECT", "SELECT INBOX")
        new = [uid.decode() for uid, flags in re.findall(rb"UID (\d+) FLAGS \((.*?)\)", await ask("FETCH flags", "UID FETCH 1:* (FLAGS)")) if b"\\Seen" not in flags]
        if new:
            await ask("FETCH headers", f"UID FETCH {new[0]}:* {headers}")
            for uid in new[:3]:
                answer = await ask("FETCH body", f"UID FETCH {uid} BODY.PEEK[]")
                literal = re.search(rb"\{(\d+)\}\r\n", answer)
                tally.check(answer[literal.end():literal.end() + int(literal[1])] if literal else b"")
            await ask("STORE", f"UID STORE {new[0]}:{new[-1]} +FLAGS.SILENT (\\Seen)")
        await ask("IDLE", "IDLE")
        await asyncio.sleep(idle_seconds)
        await session.ask("DONE", "DONE", imap_answer)
        await ask("LOGOUT", "LOGOUT")


async def smarthost(reader, writer):
    """A fake smarthost. It accepts the mail that users submit, and discards it."""
    with contextlib.suppress(ConnectionError, asyncio.IncompleteReadError), contextlib.closing(writer):
        writer.write(b"220 smarthost.example.net\r\n")
        while (verb := (await reader.readuntil(b"\r\n"))[:4].upper()) != b"QUIT":
            if verb == b"DATA":
                writer.write(b"354 Go on.\r\n")
                await reader.readuntil(b"\r\n.\r\n")
            writer.write(b"250 Done.\r\n")
        writer.write(b"221 Goodbye.\r\n")
