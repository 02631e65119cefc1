# `gatewright module test` sends these through the module to a backend, which answers 200 with the request as JSON.
- name: greets the caller
  method: POST
  headers: { x-name: Ada }
  body: hello
  expect:
    status: 200
    headers: { x-greeting: hello Ada, x-body-bytes: "5", x-greeting-config: '{"owner":"platform"}' }
- name: greets the world without a name
  expect:
    headers: { x-greeting: hello world }
- name: refuses nobody
  headers: { x-name: nobody }
  expect: { status: 403, body: who are you }
