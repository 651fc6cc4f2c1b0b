---
# The models that Ollama serves (docs/run/models.md). celery_inference_model in group_vars/all/request_path.yml selects the workers' model.

# SmolLM2-135M-Instruct (Apache-2.0) is a test model that runs on any CPU in 300 MB. Replace it for real workloads.
ollama_models:
  - name: smollm2
    url: https://huggingface.co/HuggingFaceTB/SmolLM2-135M-Instruct/resolve/12fd25f77366fa6b3b4b768ec3050bf629380bac
    files:
      config.json: 8eb740e8bbe4cff95ea7b4588d17a2432deb16e8075bc5828ff7ba9be94d982a
      model.safetensors: 5af571cbf074e6d21a03528d2330792e532ca608f24ac70a143f6b369968ab8c
      tokenizer.json: 9ca9acddb6525a194ec8ac7a87f24fbba7232a9a15ffa1af0c1224fcd888e47c
      tokenizer_config.json: 4ec77d44f62efeb38d7e044a1db318f6a939438425312dfa333b8382dbad98df
    quantize: q8_0
    parameters: {temperature: 0}
  # all-MiniLM-L6-v2 (Apache-2.0) embeds English text for the agents' memory (docs/run/workers.md#agent-memory).
  - name: minilm
    kind: embedding
    url: https://huggingface.co/sentence-transformers/all-MiniLM-L6-v2/resolve/1110a243fdf4706b3f48f1d95db1a4f5529b4d41
    files:
      1_Pooling/config.json: 4be450dde3b0273bb9787637cfbd28fe04a7ba6ab9d36ac48e92b11e350ffc23
      config.json: 953f9c0d463486b10a6871cc2fd59f223b2c70184f49815e7efbcab5d8908b41
      model.safetensors: 53aa51172d142c89d9012cce15ae4d6cc0ca6895895114379cacb4fab128d9db
      modules.json: 84e40c8e006c9b1d6c122e02cba9b02458120b5fb0c87b746c41e0207cf642cf
      tokenizer.json: be50c3628f2bf5bb5e3a7f17b1f74611b2561a3a27eeab05e5aa30f411572037
      tokenizer_config.json: acb92769e8195aabd29b7b2137a9e6d6e25c476a4f15aa4355c233426c61576b
      vocab.txt: 07eced375cec144d27c900241f3e339478dec958f92fddbc551f295c992038a3

# Concurrent responses per host. By default, the role computes the number from the memory.
# ollama_parallel: 4
