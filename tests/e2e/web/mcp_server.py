"""An MCP server with sessions: mcp_server.py TRANSPORT PORT HOST."""

import sys

from mcp.server.fastmcp import FastMCP
from mcp.server.transport_security import TransportSecuritySettings

server = FastMCP(port=int(sys.argv[2]), transport_security=TransportSecuritySettings(allowed_hosts=[sys.argv[3]]))


@server.tool()
def length(text: str) -> int:
    return len(text)


server.run(sys.argv[1])
