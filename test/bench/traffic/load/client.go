package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

const (
	grpcType = "application/grpc"
	// An uncompressed message whose first field is "ok".
	grpcMessage = "\x00\x00\x00\x00\x04\x0a\x02ok"
	timeout     = 10 * time.Second
)

// A connection carries one request at a time. Unlike http.Client it never retries, which would hide errors.
type connection interface {
	// Only HTTP/1.1 sends the lines of headers.
	send(host, path, headers string) error
	io.Closer
}

// headerLines has an entry for each set of headers, and at least one.
func headerLines(sets []map[string]string) []string {
	all := make([]string, max(1, len(sets)))
	for index, headers := range sets {
		for name, value := range headers {
			all[index] += name + ": " + value + "\r\n"
		}
	}
	return all
}

func dial(protocol string, port int, serverName string) (connection, error) {
	address := fmt.Sprintf("127.0.0.1:%d", port)
	dialer := &net.Dialer{Timeout: timeout}
	switch protocol {
	case "http1":
		conn, err := dialer.Dial("tcp", address)
		return http1{conn, bufio.NewReader(conn)}, err
	case "tls":
		// The benchmark makes up the certificates, and replaces them while this runs.
		conn, err := tls.DialWithDialer(dialer, "tcp", address, &tls.Config{ServerName: serverName, InsecureSkipVerify: true})
		return http1{conn, bufio.NewReader(conn)}, err
	case "http2", "grpc":
		transport := &http.Transport{Protocols: new(http.Protocols), DisableCompression: true, ResponseHeaderTimeout: timeout}
		transport.Protocols.SetUnencryptedHTTP2(true)
		conn, err := transport.NewClientConn(context.Background(), "http", address)
		return http2{conn, protocol == "grpc"}, err
	}
	return nil, fmt.Errorf("unknown protocol %q", protocol)
}

type http1 struct {
	net.Conn
	reader *bufio.Reader
}

func (c http1) send(host, path, headers string) error {
	c.SetDeadline(time.Now().Add(timeout))
	if _, err := fmt.Fprintf(c, "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: load\r\nAccept: */*\r\n%s\r\n", path, host, headers); err != nil {
		return err
	}
	return consume(http.ReadResponse(c.reader, nil))
}

type http2 struct {
	*http.ClientConn
	isGRPC bool
}

func (c http2) send(host, path, _ string) error {
	if !c.isGRPC {
		request, err := http.NewRequest("GET", "http://"+host+path, nil)
		must(err)
		return consume(c.RoundTrip(request))
	}
	request, err := http.NewRequest("POST", "http://"+host+"/bench.Echo/Echo", strings.NewReader(grpcMessage))
	must(err)
	request.Header = http.Header{"Content-Type": {grpcType}, "Te": {"trailers"}}
	response, err := c.RoundTrip(request)
	if err := consume(response, err); err != nil {
		return err
	}
	if response.Trailer.Get("Grpc-Status") != "0" {
		return errors.New("the gRPC status is not OK")
	}
	return nil
}

func consume(response *http.Response, err error) error {
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}
