"""LangChain."""

from typing import Any

from langchain_core.tools import tool
from langchain_openai import ChatOpenAI, OpenAIEmbeddings
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, user, weather

model = ChatOpenAI(model="default", max_tokens=TOKENS, max_retries=0)


def chat() -> Any:
    return model.invoke(QUESTION).content


def stream() -> Any:
    return [each.content for each in model.stream(QUESTION)]


def tools() -> Any:
    function = tool(weather)
    call = model.bind_tools([function], tool_choice="required").invoke(WEATHER)
    messages = [*user(WEATHER), call, *map(function.invoke, call.tool_calls)]
    return model.bind_tools([function], tool_choice="none").invoke(messages).content


def structured() -> Any:
    return model.with_structured_output(Place).invoke(QUESTION)


def embeddings() -> Any:
    return OpenAIEmbeddings(model="default", check_embedding_ctx_length=False).embed_documents(TEXTS)


run(chat, stream, tools, structured, embeddings)
