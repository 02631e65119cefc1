// Tells our bodies when a handler clones a `Request` or `Response` that holds them. Node's `clone()` splits a stream
// without calling its `tee()`, and a handler can put a body into a message of its own. So the only place to learn of a
// clone is the method of the prototypes. It does nothing new for other bodies.

/** Returns the body of the clone, or undefined to let Node split the stream. */
type CloneHook = () => ReadableStream<Uint8Array> | undefined;

const hooks = new WeakMap<ReadableStream, CloneHook>();

export const onClone = (stream: ReadableStream, hook: CloneHook): void => void hooks.set(stream, hook);

function wrapClone<Message extends Request | Response>(
  prototype: { clone: (this: Message) => Message },
  withBody: (message: Message, body: ReadableStream<Uint8Array>) => Message,
): void {
  const { clone } = prototype;
  prototype.clone = function () {
    // Node throws for a body that is in use.
    const body = this.body && !this.body.locked && !this.bodyUsed ? hooks.get(this.body)?.() : undefined;
    return body ? withBody(this, body) : clone.call(this);
  };
}

wrapClone<Request>(Request.prototype, (request, body) => new Request(request, { body, duplex: "half" }));
wrapClone<Response>(Response.prototype, (response, body) => new Response(body, response));
