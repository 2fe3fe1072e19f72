// Package deliverhttp delivers entries by posting them to a web server (OUT-15). To read the source, start with
// deliverer.go.
//
// This package is not covered by the guides and may change in any release.
//
// Each send is one POST of the entry as JSON, with the entry's id as its Idempotency-Key. It uses HTTP/1.1 on a new
// connection, which is closed afterward. Connections are not reused because, if one turned out to be broken, Go's HTTP
// client would repeat a POST that has this header, even though the receiver might already have stored the entry.
// Redirects are not followed. A proxy is never used, regardless of environment variables, because it could read the
// prompts and respond in the receiver's place.
//
// When a send is repeated after an unknown outcome, the request body is identical.
//
// An error that occurs before the first byte of the request is sent, including a connection or TLS handshake error, is
// transient. Any later error is ambiguous, unless the receiver has already sent a status code.
package deliverhttp
