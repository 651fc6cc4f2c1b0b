// OpenAI's package for Node.js with the Responses API, which its first example uses.
import OpenAI from "openai";
import { zodResponsesFunction, zodTextFormat } from "openai/helpers/zod";
import { Place, run, task, weather } from "./task.mjs";

const client = new OpenAI({ maxRetries: 0 });
const request = { model: "default", max_output_tokens: task.tokens, input: task.question };

await run({
  chat: async () => (await client.responses.create(request)).output_text,
  async stream() {
    const pieces = [];
    await client.responses
      .stream(request)
      .on("response.output_text.delta", (event) => pieces.push(event.delta))
      .finalResponse();
    return pieces;
  },
  async tools() {
    const tools = [zodResponsesFunction({ name: "weather", parameters: Place })];
    const input = [{ role: "user", content: task.weather }];
    const [call] = (await client.responses.parse({ ...request, input, tools, tool_choice: "required" })).output;
    input.push(call, { type: "function_call_output", call_id: call.call_id, output: weather(call.parsed_arguments) });
    return (await client.responses.create({ ...request, input, tools, tool_choice: "none" })).output_text;
  },
  structured: async () =>
    (await client.responses.parse({ ...request, text: { format: zodTextFormat(Place, "place") } })).output_parsed,
  embeddings: async () =>
    (await client.embeddings.create({ model: "default", input: task.texts })).data.map((each) => each.embedding),
});
