module gatewright.dev/test/go-tls-client

go 1.27.0
