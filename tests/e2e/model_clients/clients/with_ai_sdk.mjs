// The AI SDK with its default OpenAI model, which uses the Responses API.
import { openai } from "@ai-sdk/openai";
import { Output, embedMany, generateText, stepCountIs, streamText, tool } from "ai";
import { Place, run, task, weather } from "./task.mjs";

const request = {
  model: openai("default"),
  providerOptions: { openai: { store: false } },
  maxOutputTokens: task.tokens,
  maxRetries: 0,
  prompt: task.question,
};

await run({
  chat: async () => (await generateText(request)).text,
  async stream() {
    const pieces = [];
    for await (const piece of streamText(request).textStream) pieces.push(piece);
    return pieces;
  },
  async tools() {
    const result = await generateText({
      ...request,
      prompt: task.weather,
      tools: { weather: tool({ inputSchema: Place, execute: weather }) },
      prepareStep: ({ stepNumber }) => ({ toolChoice: stepNumber ? "none" : "required" }),
      stopWhen: stepCountIs(2),
    });
    return result.text;
  },
  structured: async () => (await generateText({ ...request, output: Output.object({ schema: Place }) })).output,
  embeddings: async () => (await embedMany({ model: openai.embedding("default"), values: task.texts })).embeddings,
});
