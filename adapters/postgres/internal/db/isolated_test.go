package db

import _ "github.com/tundish-go/tundish/internal/test/isolated"
