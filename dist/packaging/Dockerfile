# Builds the image on a machine that has only Docker. The compose files use it.
FROM node:26-trixie-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends \
  binutils ca-certificates curl git libatomic1 openjdk-25-jdk-headless unzip
COPY . /source
WORKDIR /source
RUN ./relais package --image --fast && mkdir /image && \
  for layer in target/packaging/program/system.* target/packaging/program/archive.*; do tar -xzf "$layer" -C /image || exit; done

# image.sh has the same settings.
FROM scratch
COPY --from=build /image /
ENV PATH=/usr/bin:/bin:/relais/runtime/bin HEARTBEAT_OF_RELAIS=/dev/shm/relais-ready
USER 10001:10001
WORKDIR /var/lib/relais
VOLUME /var/lib/relais
EXPOSE 1883 8083 18083
HEALTHCHECK --interval=5s --start-period=5m CMD ["relais-health"]
ENTRYPOINT ["relais"]
CMD ["start", "-c", "/etc/relais/relais.yaml"]
