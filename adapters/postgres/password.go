package postgres

// OpenWithPassword is like [Open], but gets the password from a function. The function is called for each new
// connection, from any goroutine, so the password may change. If it returns "", the password is taken from libpq's
// usual sources (PG-13).
func OpenWithPassword(address string, password func() string) (*Store, error) {
	s, err := Open(address)
	if err != nil {
		return nil, err
	}
	s.db.UsePassword(password)
	return s, nil
}
