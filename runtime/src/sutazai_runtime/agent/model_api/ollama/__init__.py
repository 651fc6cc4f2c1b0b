"""Ollama's own API, below /v1/ollama."""
