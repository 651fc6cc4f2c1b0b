"""Erasure: the marks that stop unfinished tasks, and the deletion from Redis, the memory and the dead letters."""
