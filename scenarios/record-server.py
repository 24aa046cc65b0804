#!/usr/bin/python3
"""Stores records over HTTP: "GET /?RECORD" appends a record, and "GET /" returns them all.

Usage: record-server FILE
"""
import fcntl
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def handle_request(record):
    # "r+" fails if the file is missing, so nothing is written below an empty mount point.
    with open(sys.argv[1], "r+b") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        if not record:
            return file.read()
        file.seek(0, os.SEEK_END)
        file.write(f"{record}\n".encode())
        # Unlike an unbuffered write, this fails if the disk has room for only part of the record.
        file.flush()
        os.fsync(file.fileno())
        return b""


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        try:
            body = handle_request(self.path.partition("?")[2])
        except OSError as error:
            self.send_error(503, error.strerror)
            return
        # Unlike send_response, this does not log the request.
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 80), Handler).serve_forever()
