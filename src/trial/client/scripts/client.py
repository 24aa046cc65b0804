"""The client of a clustered service. Its settings are in config.json, in the same directory.

"client.py read" prints the records that a built-in client has stored, one per line.
"client.py write" sends requests until it is killed, and prints a line for each:

    TIME ok|failed RECORD SECONDS new|long-lived[@SERVER] [ERROR]

SECONDS is the time since the previous line for the same kind of connection. Unlike TIME, it does
not jump when the VM is restored from a snapshot.
"""

# The other modules are imported where they are used, because that takes seconds under emulation.
import json
import os
import sys
import threading
import time

with open(os.path.join(os.path.dirname(__file__), "config.json")) as config_file:
    config = json.load(config_file)

# These settings detect a dead peer, but not a live proxy that waits for a dead server (tcp(7)).
KEEPALIVE_SECONDS = 1
USER_TIMEOUT_MS = 4000

lock = threading.Lock()
last_record = 0


def create_record():
    """Returns a unique number, which is about the time in milliseconds since the epoch."""
    global last_record
    with lock:
        last_record = max(last_record + 1, int(time.time() * 1000))
        return last_record


def log(at, record, seconds, connection, error):
    stamp = time.strftime("%FT%T", time.gmtime(at)) + f".{int(at % 1 * 1000):03}Z"
    result = "ok" if error is None else "failed"
    line = f"{stamp} {result} {record} {seconds:.3f} {connection} {error or ''}"
    os.write(1, " ".join(line.split())[:240].encode("ascii", "replace") + b"\n")


# Each class below is a connection to one server. Its method write() raises OSError unless the
# service acknowledges the record.


def get_target(server):
    return config["target"].replace("${server}", server).replace("$server", server)


class Command:
    shell = None

    def __init__(self, _connection, server):
        import subprocess

        self.server = server
        # One bash serves all requests, because starting it takes 0.1 s under emulation.
        loop = """while read -r record server; do
            { eval "$3" && set -- "$1" "$2" && (eval "$1"); } > /dev/null 2> "$2" < /dev/null
            status=$?; read -r error < "$2"; echo "$status $error"
        done"""
        error_file = os.path.join(os.path.dirname(__file__), "stderr")
        Command.shell = Command.shell or subprocess.Popen(
            ["bash", "-a", "-c", loop, "client", config["target"], error_file, config.get("connect", "")],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            bufsize=0,
            start_new_session=True,
        )

    def write(self, record):
        import select

        self.shell.stdin.write(f"{record} {self.server}\n".encode())
        timeout_seconds = config.get("timeoutSeconds")
        if not select.select([self.shell.stdout], [], [], timeout_seconds)[0]:
            self.kill()
            raise OSError(f"no response within {timeout_seconds} s")
        status, error = self.shell.stdout.readline().decode(errors="replace").split(" ", 1)
        if status != "0":
            raise OSError(error.strip() or f"exit code {status}")

    def kill(self):
        import signal

        with Command.shell as shell:
            os.killpg(shell.pid, signal.SIGKILL)
        Command.shell = None

    def close(self):
        if Command.shell and "connect" in config:
            self.kill()


class Http:
    def __init__(self, connection, server):
        import http.client
        import ssl
        import urllib.parse

        url = urllib.parse.urlsplit(get_target(server))
        self.path = (url.path or "/") + ("?" + url.query if url.query else "")
        # A client that chooses its own server must give up on one that hangs.
        has_timeout = connection == "new" or server
        self.response_timeout_seconds = 5 if has_timeout else None
        # The timeout allows one retransmission of the SYN.
        if url.scheme == "http":
            self.server = http.client.HTTPConnection(url.netloc, timeout=1.5)
            return
        # A lab has no trusted certificates.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        self.server = http.client.HTTPSConnection(url.netloc, timeout=1.5, context=context)

    def connect(self):
        import socket

        self.server.connect()
        sock = self.server.sock
        sock.settimeout(self.response_timeout_seconds)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, KEEPALIVE_SECONDS)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, KEEPALIVE_SECONDS)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, USER_TIMEOUT_MS)

    def write(self, record):
        import http.client
        import select

        # The server has closed an idle connection, which is not a failure.
        if self.server.sock and select.select([self.server.sock], [], [], 0)[0]:
            self.close()
        if self.server.sock is None:
            self.connect()
        path = self.path.replace("$record", str(record))
        content = config.get("body", "").replace("$record", str(record)).encode() or None
        headers = {"Content-Type": "application/json"} if content and content[:1] in b"{[" else {}
        try:
            method = config.get("method", "POST" if content else "GET")
            self.server.request(method, path, content, headers)
            response = self.server.getresponse()
            body = response.read()
        except http.client.HTTPException as error:
            raise OSError(str(error)) from error
        if response.status >= 300:
            raise OSError(f"HTTP {response.status} {response.reason}")
        expected = config.get("contains", "").replace("$record", str(record))
        if expected.encode() not in body:
            raise OSError(f'the response does not contain "{expected}"')

    def close(self):
        self.server.close()


class Nfs:
    """A file on an NFS mount. The long-lived connection keeps its file open."""

    directory = "/mnt/halab-client"
    mount_lock = threading.Lock()

    def __init__(self, connection, _server):
        with self.mount_lock, open("/proc/mounts") as mounts:
            if f" {self.directory} " not in mounts.read():
                self.mount()
        self.file = open(f"{self.directory}/halab-records-{connection}", "ab", buffering=0)

    def mount(self):
        import subprocess

        options = "X-mount.mkdir,retry=0," + config.get("mountOptions", "hard,timeo=20")
        command = ["mount", "-t", "nfs", "-o", options, config["target"], self.directory]
        result = subprocess.run(command, capture_output=True, text=True)
        if result.returncode != 0:
            raise OSError(result.stderr)

    def write(self, record):
        self.file.write(b"%d\n" % record)
        os.fsync(self.file.fileno())

    def read(self):
        for name in os.listdir(self.directory):
            if name.startswith("halab-records-"):
                with open(f"{self.directory}/{name}") as file:
                    # Read from the server, not from this machine's page cache.
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                    print(file.read())

    def close(self):
        self.file.close()


class Postgresql:
    """A connection through libpq. psql would need a new process for each new connection."""

    libpq = None

    def __init__(self, _connection, server):
        import ctypes

        class Pointer(ctypes.c_void_p):
            """ctypes would turn a plain c_void_p into an int, and pass that on with 32 bits."""

        if Postgresql.libpq is None:
            libpq = ctypes.CDLL("libpq.so.5")
            libpq.PQconnectdb.restype = libpq.PQexec.restype = Pointer
            for name in ["PQerrorMessage", "PQgetvalue", "PQresultErrorField"]:
                getattr(libpq, name).restype = ctypes.c_char_p
            Postgresql.libpq = libpq
        defaults = (
            f"connect_timeout=4 gssencmode=disable tcp_user_timeout={USER_TIMEOUT_MS} "
            f"keepalives_idle={KEEPALIVE_SECONDS} keepalives_interval={KEEPALIVE_SECONDS} "
        )
        self.server = self.libpq.PQconnectdb((defaults + get_target(server)).encode())

    def execute(self, sql):
        """Returns the first column of the result."""
        libpq = self.libpq
        if libpq.PQstatus(self.server) != 0:
            raise OSError(libpq.PQerrorMessage(self.server).decode())
        result = libpq.PQexec(self.server, sql.encode())
        try:
            # 1 is PGRES_COMMAND_OK, and 2 is PGRES_TUPLES_OK (libpq-fe.h).
            if libpq.PQresultStatus(result) in (1, 2):
                return [libpq.PQgetvalue(result, row, 0) for row in range(libpq.PQntuples(result))]
            is_table_missing = libpq.PQresultErrorField(result, ord("C")) == b"42P01"
            error_type = FileNotFoundError if is_table_missing else OSError
            raise error_type(libpq.PQerrorMessage(self.server).decode())
        finally:
            libpq.PQclear(result)

    def write(self, record):
        insert = f"INSERT INTO halab_records VALUES ({record})"
        try:
            self.execute(insert)
        except FileNotFoundError:
            # Both connections get here at once, and IF NOT EXISTS sees only a committed table.
            lock = "SELECT pg_advisory_xact_lock(hashtext('halab_records'))"
            create = "CREATE TABLE IF NOT EXISTS halab_records (record bigint)"
            self.execute(f"{lock}; {create}; {insert}")

    def read(self):
        print(b"\n".join(self.execute("SELECT record FROM halab_records")).decode())

    def close(self):
        self.libpq.PQfinish(self.server)


connection_types = {"write": Command, "http": Http, "nfs": Nfs, "postgresql": Postgresql}


def send_requests(connection):
    previous = time.monotonic()
    service = None
    servers = list(config.get("servers", [""]))
    while True:
        record, error, server = create_record(), None, servers[0]
        try:
            service = service or connection_types[config["kind"]](connection, server)
            service.write(record)
        except OSError as cause:
            error = cause.strerror or str(cause)
            servers.append(servers.pop(0))
        now = time.monotonic()
        is_chosen = server and "server" in config["target"] + config.get("connect", "")
        series = f"{connection}@{server}" if is_chosen else connection
        log(time.time(), record, now - previous, series, error)
        previous = now
        if service and (error is not None or connection == "new"):
            try:
                service.close()
            except OSError as cause:
                print(f"Cannot close the connection: {cause}", file=sys.stderr)
            service = None
        time.sleep(config["pauseSeconds"])


def send_pings(connection):
    """Sends echo requests without waiting for replies, and logs the results in the same order."""
    import select
    import socket

    # The kernel fills in the identifier and the checksum (icmp(7)).
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM, socket.IPPROTO_ICMP)
    sock.setblocking(False)
    pause_seconds = config["pauseSeconds"]
    pending = {}
    while True:
        record, sent_at = create_record(), time.monotonic()
        pending[record] = {"sent_at": sent_at, "at": time.time(), "error": "no reply"}
        try:
            sock.sendto(b"\x08" + bytes(7) + b"%d" % record, (config["target"], 0))
        except OSError as cause:
            pending[record]["error"] = cause.strerror
        while select.select([sock], [], [], max(0, sent_at + pause_seconds - time.monotonic()))[0]:
            pending.get(int(sock.recv(64)[8:]), {})["error"] = None
        for record, ping in list(pending.items()):
            if ping["error"] and time.monotonic() - ping["sent_at"] < config["lateSeconds"]:
                break
            log(ping["at"], record, pause_seconds, connection, pending.pop(record)["error"])


def exit_after_error(failure):
    """Ends all threads, because a thread that has crashed would look like an outage."""
    os.write(1, f"crashed {failure.exc_value!r}\n".encode("ascii", "replace"))
    os._exit(1)


if sys.argv[1] == "read":
    try:
        connection_types[config["kind"]]("new", os.environ.get("server", "")).read()
    except OSError as cause:
        sys.exit(" ".join(str(cause).split()))
else:
    threading.excepthook = exit_after_error
    send = send_pings if config["kind"] == "ping" else send_requests
    threads = [threading.Thread(target=send, args=[name]) for name in config["connections"]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
