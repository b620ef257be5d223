"""Serves moto's DynamoDB on the loopback address. The only argument is the port."""

import logging
import sys
import threading

from moto.moto_server.werkzeug_app import create_backend_app
from werkzeug.serving import run_simple

dynamodb = create_backend_app("dynamodb")
lock = threading.Lock()


def serve_one_at_a_time(environ, start_response):
    """moto checks a condition and then writes, so two concurrent requests could win one lease."""
    with lock:
        return dynamodb(environ, start_response)


logging.getLogger("werkzeug").setLevel(logging.WARNING)
run_simple("127.0.0.1", int(sys.argv[1]), serve_one_at_a_time, threaded=True)
