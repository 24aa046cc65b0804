# Starts a second HAProxy from the given files, and plays the part of its servers. The runtime API
# reports neither the request of a health check nor the retry policy. The caller must provide new
# network, mount and PID namespaces.
#
# Arguments: a URL or an empty string, and then the configuration files.
# Environment: "servers" holds the output of "show stat".
#
# Output:
#   requested ADDRESS:PORT PATH  for each health check
#   unserved                     if the URL fails although all servers work
#   lost ADDRESS                 if the URL fails just after that server has become unreachable
import os
import socket
import sys
import threading
import time

url, *files = sys.argv[1:]
header, *lines = os.environ["servers"].splitlines()
rows = [dict(zip(header.split(","), line.split(","))) for line in lines]
rows = [row for row in rows if row.get("addr", "").count(":") == 1]
requested = set()


def run(command):
    if os.system(command) != 0:
        sys.exit("halab cannot run a copy of HAProxy in a network namespace")


def serve(listener, address):
    while True:
        with listener.accept()[0] as connection:
            try:
                words = connection.recv(65536).decode("latin-1").split()
                connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nok\n")
            except ConnectionError:
                # A TCP health check resets its connection.
                continue
            requested.update((address, path) for path in words[1:2])


def is_served():
    authority, _, path = url.removeprefix("http://").partition("/")
    host, _, port = authority.partition(":")
    with socket.socket() as connection:
        try:
            connection.connect((host, int(port or 80)))
            connection.sendall(f"GET /{path} HTTP/1.0\r\nHost: {authority}\r\n\r\n".encode())
            return connection.recv(65536)[9:12] == b"200"
        except ConnectionError:
            return False


# The mounts keep the copy away from the sockets and the log of the real HAProxy.
run("""set -e
for dir in /run /tmp /var/lib/haproxy; do mount -n -t tmpfs none $dir; done
mkdir /run/haproxy
printf 'global\\nmax-spread-checks 1ms\\n' > /run/trial.cfg
printf 'link set lo up\\nroute add local default dev lo\\n' | ip -batch -""")
for address in {row["addr"] for row in rows}:
    host, port = address.split(":")
    listener = socket.create_server((host, int(port) or 80), reuse_port=True)
    threading.Thread(target=serve, args=(listener, address), daemon=True).start()
if os.spawnlp(os.P_WAIT, "haproxy", "haproxy", "-q", "-D", "-f", "/run/trial.cfg", "--", *files):
    sys.exit("a copy of HAProxy does not start in a network namespace")

checked = {row["addr"] for row in rows if row["check_status"]}
for _ in range(50):
    time.sleep(0.1)
    if checked <= {address for address, _ in requested.copy()}:
        break
for address, path in sorted(requested):
    print("requested", address, path)

if url and not is_served():
    print("unserved")
elif url:
    for host in sorted({row["addr"].split(":")[0] for row in rows}):
        run(f"ip route add unreachable {host} table local")
        if not all(is_served() for _ in range(6)):
            print("lost", host)
            break
        run(f"ip route delete unreachable {host} table local")
