package db

import "github.com/jackc/pgx/v5"

// largeBatchBytes is the size above which encoding and sending a batch may take longer than
// writerIdleTimeout, in a process that gets little processor time.
const largeBatchBytes = 128 << 10

// estimatedSize returns about how many bytes a batch has.
func estimatedSize(batch *pgx.Batch) (size int) {
	for _, statement := range batch.QueuedQueries {
		size += len(statement.SQL)
		for _, arg := range statement.Arguments {
			size += argumentSize(arg)
		}
	}
	return size
}

// argumentSize returns about how many bytes an argument has. It counts the types in which the
// stores pass payloads, texts and lists of ids, and returns 0 for the others.
func argumentSize(arg any) int {
	switch arg := arg.(type) {
	case string:
		return len(arg)
	case *string:
		if arg != nil {
			return len(*arg)
		}
	case []byte:
		return len(arg)
	case []int64:
		return 8 * len(arg)
	case []string:
		return totalSize(arg)
	case []*string:
		return totalSize(arg)
	case [][]byte:
		return totalSize(arg)
	}
	return 0
}

func totalSize[T any](elements []T) (size int) {
	for _, element := range elements {
		size += argumentSize(element)
	}
	return size
}
