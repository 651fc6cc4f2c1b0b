"""Calls an agent by gRPC. It runs in the runtime's virtual environment, because only that one has grpcio.

Usage: access_grpc_client.py ADDRESS. Prints the paths of all methods as a JSON list. Then it answers each input line
`[path, request, metadata]` with a line `[status, text]`.
"""

from __future__ import annotations

import json
import sys

import grpc
from google.protobuf.message_factory import GetMessageClass

from sutazai_runtime.agent import tasks_pb2

METHODS = {
    f"/{service.full_name}/{method.name}": method
    for service in tasks_pb2.DESCRIPTOR.services_by_name.values()
    for method in service.methods
}


def call(channel: grpc.Channel, path: str, request: dict, metadata: list[list[str]]) -> tuple[str, str]:
    method = METHODS[path]
    content = GetMessageClass(method.input_type)(**request).SerializeToString()
    try:
        response = channel.unary_unary(path)(content, timeout=60, metadata=[tuple(pair) for pair in metadata])
    except grpc.RpcError as error:
        return error.code().name, error.details()
    return "OK", str(GetMessageClass(method.output_type).FromString(response))


def main(address: str) -> None:
    print(json.dumps(list(METHODS)), flush=True)
    with grpc.insecure_channel(address, [("grpc.enable_http_proxy", 0)]) as channel:
        for line in sys.stdin:
            print(json.dumps(call(channel, *json.loads(line))), flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
