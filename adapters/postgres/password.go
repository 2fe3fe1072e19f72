package postgres

// OpenWithPassword is [Open] for a password that is in none of libpq's places. It calls
// password for each new connection, from any goroutine, so the answer may change. If the
// answer is empty, those places apply (PG-13).
func OpenWithPassword(address string, password func() string) (*Store, error) {
	s, err := Open(address)
	if err != nil {
		return nil, err
	}
	s.db.UsePassword(password)
	return s, nil
}
