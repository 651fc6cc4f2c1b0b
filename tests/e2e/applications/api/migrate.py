"""A job that must finish before the API starts."""

import os

import psycopg

with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
    connection.execute("INSERT INTO created_by VALUES ('migrate')")
