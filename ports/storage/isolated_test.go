package storage_test

import _ "github.com/tundish-go/tundish/internal/test/isolated"
