headerMutation:
  request: {add: [{name: x-a, value: a}], set: [{name: x-b, value: b}], remove: [x-c]}
  response: {add: [{name: x-d, value: d}], set: [{name: x-e, value: e}], remove: [x-f]}
  queryParameters: {set: [{name: g, value: g}], remove: [h]}
