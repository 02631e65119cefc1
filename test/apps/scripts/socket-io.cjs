// With PORT a server, and otherwise a client with the transports of its argument.
const assert = require("node:assert/strict");
const { createServer } = require("node:http");
const { Server } = require("socket.io");
const { io } = require("socket.io-client");

const { PORT, ORIGIN, LOGIN } = process.env;

function serve() {
  const server = createServer((_, response) => response.end()).listen(PORT, "127.0.0.1");
  new Server(server).on("connection", (socket) =>
    socket.on("echo", (data, answer) => setTimeout(() => answer(data), 15_000)),
  );
}

async function check(transports) {
  const socket = io(ORIGIN, { transports, reconnection: false, extraHeaders: { authorization: LOGIN } });
  socket.on("connect_error", assert.ifError);
  const data = { text: "ü".repeat(5000), bytes: Buffer.alloc(100_000, 7) };
  assert.deepEqual(await socket.timeout(60_000).emitWithAck("echo", data), data);
  assert.equal(socket.io.engine.transport.name, transports.at(-1));
  process.exit();
}

if (PORT) serve();
else void check(process.argv[2].split(","));
