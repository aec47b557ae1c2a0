"""Passes TCP connections on, and can pause one in the middle."""
import contextlib
import socket
import threading
from concurrent.futures import Future

from rigs.checks import require


class Relay:
    def __init__(self, address, port, server_port):
        self._server = (address, server_port)
        self._listener = socket.create_server((address, port))
        self._pauses = []
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    @contextlib.contextmanager
    def pausing(self, after_bytes, act):
        """The first connection on which the server has sent so much waits until `act` has returned."""
        outcome = Future()
        self._pauses.append((after_bytes, act, outcome))
        yield
        require(outcome.done(), f"no connection has carried {after_bytes} bytes")
        outcome.result()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client):
        with contextlib.suppress(OSError), client, socket.create_connection(self._server) as server:
            for end in client, server:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            requests = threading.Thread(target=self._copy, args=(client, server), daemon=True)
            requests.start()
            self._copy(server, client)
            requests.join()

    def _copy(self, source, sink):
        total = 0
        with contextlib.suppress(OSError):
            while data := source.recv(16384):
                total += len(data)
                if self._pauses and total >= self._pauses[0][0]:
                    self._pause(*self._pauses.pop()[1:])
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_WR)

    @staticmethod
    def _pause(act, outcome):
        try:
            outcome.set_result(act())
        except Exception as error:
            outcome.set_exception(error)
