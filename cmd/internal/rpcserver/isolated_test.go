package rpcserver

import _ "github.com/tundish-go/tundish/internal/test/isolated"
