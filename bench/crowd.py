"""Simulates many IMAP clients that stay online (LOGIN, SELECT, IDLE). A client that is disconnected logs in again at once."""

import errno
import selectors
import socket
import time

# Seconds that a client waits after a failed login. After a refused connection, it waits a fifth of this time.
PAUSE = 0.05


class Client:
    def __init__(self, user, port):
        self.user, self.port, self.usual_port = user, port, port    # both ports are indexes into Crowd.ports
        self.socket, self.phase, self.received = None, "", b""
        self.served_at = 0.0


class Crowd:
    """Runs all clients on the caller's thread. They make progress only inside `step`, so call it often."""

    def __init__(self, ports, users, burst=100):
        self.ports, self.clients = ports, [Client(user, number % len(ports)) for number, user in enumerate(users)]
        self.refusals = []      # answers to logins other than OK, with their time
        self.online = 0
        self._poll = selectors.EpollSelector()
        self._later = []        # (when, client)
        self._burst = burst
        self._waiting = list(self.clients)

    def start(self):
        """Logs in all clients. At most `burst` logins run at a time."""
        while self.online < len(self.clients):
            while self._waiting and len(self.clients) - self.online - len(self._waiting) < self._burst:
                self._connect(self._waiting.pop())
            self.step(0.05)

    def change_to(self, users):
        """Disconnects the clients whose user is not in `users`, and logs in the new users. All clients must be online before the call."""
        wanted = set(users)
        for client in self.clients:
            if client.user not in wanted:
                self._poll.unregister(client.socket)
                client.socket.close()
                self.online -= 1
        self.clients = [client for client in self.clients if client.user in wanted]
        online = {client.user for client in self.clients}
        self._waiting = [Client(user, number % len(self.ports)) for number, user in enumerate(users) if user not in online]
        self.clients += self._waiting
        self.start()

    def step(self, timeout):
        now = time.monotonic()
        due, self._later = [client for when, client in self._later if when <= now], [entry for entry in self._later if entry[0] > now]
        for client in due:
            self._connect(client)
        wait = min([timeout, *(when - now for when, _ in self._later)])
        for key, _ in self._poll.select(max(0, wait)):
            self._read(key.data)

    def step_until(self, is_true, patience, every=0.02):
        """Runs the clients until is_true() returns true. Returns False if that takes more than `patience` seconds."""
        until, look_at = time.monotonic() + patience, 0.0
        while time.monotonic() < until:
            if time.monotonic() >= look_at:
                if is_true():
                    return True
                look_at = time.monotonic() + every
            self.step(every)
        return False

    def spread(self):
        """Moves clients back to their usual proxy if they left it while it was down. This evens out the load, as a load balancer would."""
        strays = [client for client in self.clients if client.port != client.usual_port]
        for client in strays:
            client.port = client.usual_port
        self.leave(strays)

    def leave(self, clients):
        """Makes these clients close their connections and log in again."""
        for client in clients:
            self._cut(client)

    def _connect(self, client):
        client.socket, client.phase, client.received = socket.socket(), "greeting", b""
        client.socket.setblocking(False)
        client.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if client.socket.connect_ex(("127.0.0.1", self.ports[client.port])) not in (0, errno.EINPROGRESS):
            self._elsewhere(client)
            return
        self._poll.register(client.socket, selectors.EVENT_READ, client)

    def _read(self, client):
        if client.socket is None:
            return
        try:
            data = client.socket.recv(4096)
        except BlockingIOError:
            return
        except ConnectionRefusedError:
            self._poll.unregister(client.socket)
            self._elsewhere(client)
            return
        except ConnectionError:
            data = b""
        *lines, client.received = (client.received + data).split(b"\r\n")
        try:
            if not all(not line.startswith(b"* BYE") and self._hear(client, line) for line in lines):
                data = b""
        except ConnectionError:
            data = b""
        if not data:
            self._cut(client)

    # Handles a line from the server. Returns False if the login was refused, which ends the session.
    def _hear(self, client, line):
        if client.phase == "greeting":
            client.phase = "login"
            client.socket.sendall(b"a LOGIN %s secret\r\n" % client.user.encode())
        elif client.phase == "login" and line.startswith(b"a "):
            if not line.startswith(b"a OK"):
                self.refusals.append((time.monotonic(), client.user, line.decode()))
                return False
            client.phase = "select"
            client.socket.sendall(b"b SELECT INBOX\r\nc IDLE\r\n")
        elif client.phase == "select" and line.startswith(b"+ "):
            client.phase, client.served_at = "idle", time.monotonic()
            self.online += 1
        return True

    def _cut(self, client):
        now = time.monotonic()
        self._poll.unregister(client.socket)
        client.socket.close()
        if client.phase == "idle":
            self.online -= 1
            self._connect(client)
        else:
            client.socket = None
            self._later.append((now + PAUSE, client))

    # The client's proxy is down, so the client tries the next proxy.
    def _elsewhere(self, client):
        client.socket.close()
        client.socket = None
        client.port = (client.port + 1) % len(self.ports)
        self._later.append((time.monotonic() + PAUSE / 5, client))
