// Without an argument, a REST API that reads overridden methods as WordPress does, and an authorization server at
// /verify. With a method, WordPress's own client changes a new post by that method.
const assert = require("node:assert/strict");
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");

const { PORT, ORIGIN, ID, LOGIN } = process.env;

function serve() {
  const posts = new Map();
  async function answer(request, response) {
    const { pathname } = new URL(request.url, "http://localhost");
    if (pathname === "/verify") return void response.writeHead(200, { "remote-user": "ann" }).end();
    const method = request.headers["x-http-method-override"] ?? request.method;
    const user = request.headers["remote-user"];
    if (method === "DELETE") posts.delete(pathname);
    else if (method !== "GET") posts.set(pathname, { ...(await json(request).catch(() => ({}))), method, user });
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ post: posts.get(pathname) }));
  }
  createServer((request, response) => void answer(request, response)).listen(PORT, "127.0.0.1");
}

async function change(method) {
  const { default: apiFetch } = require("@wordpress/api-fetch");
  apiFetch.use(apiFetch.createRootURLMiddleware(`${ORIGIN}/wp-json/`));
  const ask = async (options) =>
    (await apiFetch({ path: `/wp/v2/posts/${ID}`, headers: { authorization: LOGIN }, ...options })).post;
  // Only the Gateways with HTTPS ask the authorization server.
  const author = ORIGIN.startsWith("https:") ? { user: "ann" } : {};
  assert.deepEqual(await ask({ method: "POST", data: { title: "draft" } }), {
    title: "draft",
    method: "POST",
    ...author,
  });
  await ask({ method, ...(method === "PUT" && { data: { title: "final" } }) });
  assert.deepEqual(await ask({}), method === "DELETE" ? undefined : { title: "final", method, ...author });
}

if (process.argv[2] === undefined) serve();
else void change(process.argv[2]);
