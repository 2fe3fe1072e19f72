// Package deliverhttp delivers entries by posting them to a web server (OUT-15). Start reading at
// deliverer.go.
//
// No guide shows this package, so any release may change it.
//
// Each send is one POST of the entry as JSON, with the entry's id as its Idempotency-Key. It uses HTTP/1.1 on a new
// connection, which is closed afterwards. On a reused connection that turns out to be broken, Go's client would repeat
// a POST with that header, even though the receiver may have stored the entry. Redirects are not followed. A proxy is
// never used, regardless of environment variables, because it could read the prompts and respond in the receiver's
// place.
//
// When a send is repeated after an unknown outcome, the request body is identical.
//
// An error before the first byte of the request, including a connection or TLS handshake error, is transient. Any later
// error is ambiguous, unless the receiver has already sent a status code.
package deliverhttp
