"""The clients and their versions. Each has its own environment, because their requirements conflict."""

from __future__ import annotations

import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from benchmarks.common.report import ROOT, say

SCRIPTS = Path(__file__).resolve().parent / "clients"
CACHE = Path.home() / ".cache" / "sutazai-benchmarks" / "clients"


@dataclass(frozen=True)
class Client:
    title: str
    script: str
    packages: tuple[str, ...]


CLIENTS = {
    "openai": Client("OpenAI for Python", "with_openai.py", ("openai==3.76.1",)),
    "langchain": Client("LangChain", "with_langchain.py", ("langchain-openai==1.8.11",)),
    "llamaindex": Client(
        "LlamaIndex",
        "with_llamaindex.py",
        ("llama-index-llms-openai-like==0.8.1", "llama-index-embeddings-openai-like==0.4.0"),
    ),
    "pydantic-ai": Client("Pydantic AI", "with_pydantic_ai.py", ("pydantic-ai-slim[openai]==2.84.0",)),
    "agents": Client("OpenAI Agents SDK", "with_agents.py", ("openai-agents==0.30.0",)),
    "litellm": Client("LiteLLM", "with_litellm.py", ("litellm==1.115.1",)),
    "instructor": Client("Instructor", "with_instructor.py", ("instructor==1.18.0",)),
    "node": Client("OpenAI for Node.js", "with_openai.mjs", ("openai@6.49.0", "zod@4.6.7")),
    "ai-sdk": Client("AI SDK", "with_ai_sdk.mjs", ("ai@6.0.347", "@ai-sdk/openai@3.0.141", "zod@4.6.7")),
    "curl": Client("curl", "with_curl.py", ("pydantic==2.14.4",)),
}


def command(name: str) -> list[str]:
    """Installs the client, and returns the command that runs its script."""
    client, directory = CLIENTS[name], CACHE / name
    say(f"Installing {' '.join(client.packages)} into {directory}")
    if client.script.endswith(".mjs"):
        if not shutil.which("npm"):
            raise SystemExit(f"{client.title} needs Node.js 20 or newer, with npm.")
        npm = ["npm", "install", "--silent", "--ignore-scripts", "--no-audit", "--save-exact", f"--prefix={directory}"]
        subprocess.run([*npm, *client.packages], check=True)
        for script in (client.script, "task.mjs", "task.json"):  # Node.js finds packages beside the script
            shutil.copy(SCRIPTS / script, directory)
        return ["node", str(directory / client.script)]
    uv, python = ROOT / ".venv/bin/uv", directory / "bin/python"
    subprocess.run([uv, "venv", "--quiet", "--allow-existing", f"--python={sys.executable}", directory], check=True)
    subprocess.run([uv, "pip", "install", "--quiet", f"--python={python}", *client.packages], check=True)
    return [str(python), str(SCRIPTS / client.script)]
