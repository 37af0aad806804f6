# Three workers, a shared object store, and Temporal on PostgreSQL. Uses the image built from deploy/Dockerfile:
#   POSTGRES_PASSWORD=... MEDIC_STORE_KEY=... MEDIC_CONFIG=$PWD/medic.yaml \
#     docker compose -f deploy/temporal/compose.yaml -f deploy/workers/compose.yaml up -d
# This runs on one machine, for evaluation. To use several machines, run `medic server worker` on each, and host Temporal and
# the store separately. See deploy/README.md.
services:
  # The store creates the bucket on the first write from a worker.
  store:
    image: chrislusf/seaweedfs:4.18
    restart: unless-stopped
    command: server -dir=/data -ip=store -ip.bind=0.0.0.0 -filer -s3 -master.telemetry=false
    environment:
      AWS_ACCESS_KEY_ID: medic
      AWS_SECRET_ACCESS_KEY: ${MEDIC_STORE_KEY:?set this variable to the secret key for the object store}
    volumes:
      - store:/data
    healthcheck:
      test: ["CMD", "nc", "-z", "localhost", "8333"]
      interval: 5s
      retries: 30

  # Each worker has its own home directory, in the volume that the image declares.
  worker:
    image: medic:0.6.0
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 60s
    restart: unless-stopped
    deploy:
      replicas: 3
    depends_on:
      store:
        condition: service_healthy
      namespace:
        condition: service_completed_successfully
    command: worker --store s3://medic/prod?endpoint=http://store:8333
    environment:
      TEMPORAL_ADDRESS: server:7233
      TEMPORAL_NAMESPACE: medic
      MEDIC_CONFIG: /etc/medic/medic.yaml
      AWS_ACCESS_KEY_ID: medic
      AWS_SECRET_ACCESS_KEY: ${MEDIC_STORE_KEY:?set this variable to the secret key for the object store}
      ANTHROPIC_API_KEY:
    volumes:
      - ${MEDIC_CONFIG:?set this variable to the path of medic.yaml}:/etc/medic/medic.yaml:ro
      # Runbooks and post-mortems, shared by all workers.
      - knowledge:/etc/medic/knowledge

volumes:
  store:
  knowledge:
