"""GET /<function>/<number> stores a number durably. GET /<function>/all returns the stored numbers."""

import os
import socket
from pathlib import Path


def rows(text):
    import psycopg

    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=5) as connection:
        connection.execute("CREATE TABLE IF NOT EXISTS ledger (number bigint)")
        if text == "all":
            return [row[0] for row in connection.execute("SELECT number FROM ledger")]
        connection.execute("INSERT INTO ledger VALUES (%s)", [int(text)])
    return None


def keys(text):
    import redis

    with redis.Redis("redis", socket_timeout=5, single_connection_client=True) as client:
        if text == "all":
            return list(map(int, client.smembers("ledger")))
        client.sadd("ledger", text)
        assert client.wait(1, 2000), "No replica has the key."
    return None


def messages(text):
    """Reading removes the messages, because RabbitMQ drops a message that returns to its queue too often."""
    import pika

    with pika.BlockingConnection(pika.URLParameters("amqp://guest:guest@rabbitmq:5672/")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare("ledger", durable=True)
        if text == "all":
            return list(map(int, iter(lambda: channel.basic_get("ledger", auto_ack=True)[2], None)))
        channel.basic_publish("", "ledger", text.encode(), pika.BasicProperties(delivery_mode=2), mandatory=True)
    return None


def files(text):
    """Each container appends to its own file. A number that was never written in full is on a line of its own."""
    if text == "all":
        return [
            int(line)
            for path in Path("/var/tmp").glob("ledger-*")
            for line in path.read_text().split()
            if line.isdigit()
        ]
    with open(f"/var/tmp/ledger-{socket.gethostname()}", "a") as file:
        file.write(f"\n{text}\n")
        file.flush()
        os.fsync(file.fileno())
    return None
