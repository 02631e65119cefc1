FROM node:26-slim AS build
WORKDIR /app
COPY . .
RUN npm prune --omit=dev

FROM node:26-slim
WORKDIR /app
COPY --from=build /app .
USER 1000
ENTRYPOINT ["node", "server.ts"]
