"""A milter that wants each step, and lets everything pass. Its argument is the port."""
import socketserver
import struct
import sys

_VERSION = 6
_WITHOUT_REPLY = b"DAQ"  # Macros, abort and quit.


class Session(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def handle(self) -> None:
        while length := self.rfile.read(4):
            command = self.rfile.read(int.from_bytes(length, "big"))[:1]
            reply = b"O" + struct.pack("!III", _VERSION, 0, 0) if command == b"O" else b"c"
            if command not in _WITHOUT_REPLY:
                self.wfile.write(struct.pack("!I", len(reply)) + reply)


if __name__ == "__main__":
    socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Session).serve_forever()
