"""LlamaIndex."""

import os
from typing import Any

from llama_index.core import PromptTemplate
from llama_index.core.llms import ChatMessage
from llama_index.core.tools import FunctionTool
from llama_index.embeddings.openai_like import OpenAILikeEmbedding
from llama_index.llms.openai_like import OpenAILike
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, weather

SERVER = {"api_base": os.environ["OPENAI_BASE_URL"], "api_key": os.environ["OPENAI_API_KEY"], "max_retries": 0}
model = OpenAILike(
    model="default", is_chat_model=True, is_function_calling_model=True, max_tokens=TOKENS, temperature=0, **SERVER
)


def chat() -> Any:
    return model.complete(QUESTION).text


def stream() -> Any:
    return [each.delta for each in model.stream_complete(QUESTION)]


def tools() -> Any:
    function, messages = FunctionTool.from_defaults(weather), [ChatMessage(WEATHER)]
    response = model.chat_with_tools([function], chat_history=messages, tool_required=True)
    (call,) = model.get_tool_calls_from_response(response)
    result = ChatMessage(
        function(**call.tool_kwargs).content, role="tool", additional_kwargs={"tool_call_id": call.tool_id}
    )
    history = [*messages, response.message, result]
    return model.chat_with_tools([function], chat_history=history, tool_choice="none").message.content


def structured() -> Any:
    return model.structured_predict(Place, PromptTemplate(QUESTION))


def embeddings() -> Any:
    return OpenAILikeEmbedding(model_name="default", **SERVER).get_text_embedding_batch(TEXTS)


run(chat, stream, tools, structured, embeddings)
