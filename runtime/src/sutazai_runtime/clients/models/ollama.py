"""The backend for Ollama's own API. Its /v1 API would drop the oldest messages of a long conversation without an error."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.models import tool_grammar
from sutazai_runtime.clients.models.client import INCOMPLETE, lines_of, parsing, stream_error
from sutazai_runtime.clients.models.continuation import continued, continuing_request
from sutazai_runtime.clients.models.ollama_embeddings import OllamaEmbeddings
from sutazai_runtime.clients.models.ollama_request import chat_fields
from sutazai_runtime.clients.models.servers import NoEfforts, NoTools
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.schemas.chat import Output
from sutazai_runtime.schemas.messages import Chat
from sutazai_runtime.schemas.parts import REASONING, keys_of_call
from sutazai_runtime.schemas.task import TaskRequest

# Otherwise Ollama drops the start of a prompt that does not fit into the context, also to make room for more output.
# From Ollama 0.30, a request with another value of `shift` reloads the model.
WHOLE = {"truncate": False, "shift": False}
# Ollama ends a stream without `done` after this many equal tokens.
REPEATED_TOKENS = 31


def _checked(output: Output, chat: Chat) -> Output:
    """Ollama applies no format if a reasoning model skips its reasoning."""
    if chat.output_schema is not None and output.finish_reason == "stop" and "stop" not in chat.options:
        try:
            json.loads(output.text, strict=False)
        except ValueError as error:
            raise Refused(tool_grammar.NOT_ENFORCED) from error
    return output


def _call_of(function: dict[str, Any]) -> dict[str, str]:
    return {"name": str(function["name"]), "arguments": json.dumps(function.get("arguments") or {}, ensure_ascii=False)}


class HttpBackend(OllamaEmbeddings):
    name = "http"

    def generate(self, request: TaskRequest) -> str:
        body = {"model": self.model, "prompt": request.prompt, "stream": False, **WHOLE}

        def found(response: Any) -> str:
            model_call.current().count(int(response.get("prompt_eval_count", 0)), int(response.get("eval_count", 0)))
            return str(response["response"])

        return self._read("/api/generate", body, found)

    def _chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        # Ollama cannot force a call, and a format would prevent every call.
        if not (chat.tools and (chat.must_call_tool or chat.output_schema is not None)):
            try:
                return _checked(self._generate(chat, tell), chat).result(chat)
            except NoTools:
                pass  # reported before any output
        output = self._generate(tool_grammar.constrained(chat), lambda _text: None)
        return tool_grammar.decoded(output, chat).result(chat)

    def _generate(self, chat: Chat, tell: Callable[[str], None]) -> Output:
        body = {
            "model": chat.model or self.model,
            "options": {"num_predict": self._settings.default_max_tokens, **chat.options},
            "stream": True,
            **WHOLE,
            "truncate": chat.truncate,
        }
        if chat.raw:
            return self._remaining(
                chat, "/api/generate", body | {"prompt": chat.messages[0].content, "raw": True}, tell
            )
        body |= chat_fields(chat)
        try:
            return self._remaining(chat, "/api/chat", body, tell)
        except NoEfforts:
            return self._remaining(chat, "/api/chat", body | {"think": True}, tell)

    def _remaining(self, chat: Chat, path: str, body: dict[str, Any], tell: Callable[[str], None]) -> Output:
        """Generates the output, or the part that an earlier attempt has not streamed."""
        text = model_call.current().streamed
        rest = continuing_request(chat, body, text, self._prompt_of) if text else None
        output = continued(self._stream, (path, body), rest, text, tell) if rest else None
        return output or self._stream(path, body, tell)

    def _prompt_of(self, body: dict[str, Any]) -> str:
        """Empty if this version of Ollama cannot render a prompt."""
        body = body | {"stream": False, "_debug_render_only": True, "options": body["options"] | {"num_predict": 1}}
        return self._read(
            "/api/chat", body, lambda found: str(found.get("_debug_info", {}).get("rendered_template", ""))
        )

    def _stream(self, path: str, body: dict[str, Any], tell: Callable[[str], None]) -> Output:
        output, tokens, done = Output(), list[str](), False
        tell_part = (model_call.ModelCall() if tell is model_call.silent else model_call.current()).tell_part
        with self._asked(path, body) as response:
            for line in lines_of(response):
                with parsing(line):
                    part = json.loads(line)
                    if "error" in part:
                        raise stream_error(part["error"])
                    message = part["message"] if "messages" in body else {**part, "content": part["response"]}
                    text, reasoning = str(message["content"]), str(message.get("thinking", ""))
                    calls = [_call_of(each["function"]) for each in message.get("tool_calls", ())]
                output.text += text
                output.reasoning += reasoning
                tokens.append((text + reasoning).strip())
                tell_part(REASONING, reasoning)
                tell(text)
                for call in calls:
                    for key, value in zip(keys_of_call(len(output.tool_calls)), call.values(), strict=True):
                        tell_part(key, value)
                    output.tool_calls.append(call)
                if part.get("done"):
                    output.finish_reason = part.get("done_reason") or "stop"
                    output.tokens = (part.get("prompt_eval_count", 0), part.get("eval_count", 0))
                    done = True  # reading to the end keeps the connection reusable
        if done:
            return output
        if len(tokens) < REPEATED_TOKENS or len(set(tokens[-REPEATED_TOKENS:])) > 1:
            raise Unavailable(INCOMPLETE)
        # A retry has the same seed, and would end at the same place.
        output.finish_reason, output.tokens = "length", (0, len(tokens))
        return output
