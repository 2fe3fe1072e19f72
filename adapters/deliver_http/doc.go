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
// A send that repeats one with an unknown outcome has the same body.
//
// An error before the first byte of the request, including one in connecting or in the TLS
// handshake, is transient. An error after it is ambiguous, unless the receiver has sent a status.
package deliverhttp
