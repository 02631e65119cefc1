basicAuth:
  usersFrom: {name: secrets}
---
basicAuth:
  usersFrom: {name: secrets}
  realm: Staff
  forwardUserHeader: x-user
