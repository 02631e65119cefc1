// A handler for MiddlewareServer that asks for a password, and verifies bcrypt and apr1, which `basicAuth` cannot read.
// Give it the file of `htpasswd` in the variable HTPASSWD, and install `bcryptjs` and `apache-md5` in your app. These
// hashes are slow on purpose, so list a rate limit before it.
import { timingSafeEqual } from "node:crypto";
import type { Handler } from "@gatewright/middleware";
import library from "apache-md5";
import { compare } from "bcryptjs";

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- its types describe an ES module, but it is CommonJS.
const apacheMd5 = library as unknown as typeof library.default;

const hashes = new Map(
  (process.env["HTPASSWD"] ?? "").split("\n").flatMap((line) => {
    const [name = "", hash = ""] = line.trim().split(":");
    return /^\$(2[aby]|apr1)\$/.test(hash) && !name.startsWith("#") ? [[name, hash] as const] : [];
  }),
);
/** An unknown user is checked against this, so that the time of the answer does not tell who exists. */
const [anyHash = ""] = hashes.values();

async function matches(password: Buffer, hash: string): Promise<boolean> {
  if (!hash.startsWith("$apr1$")) return await compare(password.toString(), hash);
  // This library takes each character for a byte.
  const [expected, actual] = [Buffer.from(hash), Buffer.from(apacheMd5(password.toString("latin1"), hash))];
  return actual.length === expected.length && timingSafeEqual(actual, expected);
}

const login: Handler = async (request, next) => {
  const [, encoded = ""] = /^Basic (\S{1,1000})$/i.exec(request.headers.get("authorization") ?? "") ?? [];
  const pair = Buffer.from(encoded, "base64");
  const colon = pair.indexOf(":");
  const user = pair.toString("utf8", 0, colon);
  const isRight = colon > 0 && (await matches(pair.subarray(colon + 1), hashes.get(user) ?? anyHash));
  if (!isRight || !hashes.has(user))
    return new Response("", { status: 401, headers: { "www-authenticate": 'Basic realm="Restricted"' } });

  request.headers.delete("authorization");
  request.headers.set("x-user", encodeURIComponent(user));
  return next();
};

export default login;
