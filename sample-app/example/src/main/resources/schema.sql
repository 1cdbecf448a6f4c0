CREATE TABLE IF NOT EXISTS order_list (
  id VARCHAR(500) PRIMARY KEY,
  item TEXT NOT NULL,
  quantity INT NOT NULL,
  parcel TEXT
);
