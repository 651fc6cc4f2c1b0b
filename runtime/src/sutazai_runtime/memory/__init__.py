"""The programs that rebalance the Chroma shards and manage the memory database."""
