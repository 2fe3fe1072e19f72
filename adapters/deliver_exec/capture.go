package deliverexec

// headBuffer is a writer that keeps the first limit bytes, and one more to show that the limit was
// exceeded.
type headBuffer struct {
	kept  []byte
	limit int
}

func (h *headBuffer) Write(p []byte) (int, error) {
	h.kept = append(h.kept, p[:min(len(p), h.limit+1-len(h.kept))]...)
	return len(p), nil
}
