module gatewright.dev/test/go-authority

go 1.27.0
