# Gives the worker w1 of compose.yaml one NVIDIA GPU. The host needs the NVIDIA Container Toolkit.
#   docker compose -f deploy/compose.yaml -f deploy/compose.gpu.yaml up --build
services:
  w1:
    command: [rpp-container, worker, --device, "cuda:0"]
    environment:
      CUDA_CACHE_PATH: /tmp/cuda # the root file system is read-only
    mem_limit: 32g # a GPU job may need at most 30 % of this limit, and at most half of the GPU's memory
    deploy:
      resources:
        reservations:
          devices:
            - {driver: nvidia, count: 1, capabilities: [gpu, compute, utility]}
