// Both ends of a protocol in which the server speaks first. Started in the network of a pod by `tcp-peers.ts`.
import { connect, createServer } from "node:net";

const [port = "", host] = process.argv.slice(2);

if (host === undefined) {
  createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => socket.destroy()).on("end", () => socket.end("bye"));
    socket.write("hello ");
    socket.pipe(socket, { end: false });
  }).listen(Number(port), () => process.stdout.write("listening"));
  process.stdin.resume().on("end", () => process.exit(0));
} else {
  const socket = connect(Number(port), host);
  socket.on("error", () => socket.destroy()).on("close", () => process.stdin.destroy());
  process.stdin.pipe(socket).pipe(process.stdout);
}
