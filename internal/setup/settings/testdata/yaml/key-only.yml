handlers:
