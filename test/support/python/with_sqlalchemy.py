"""A correct service on Flask and SQLAlchemy's ORM. Each order gets one receipt, in the same transaction."""

import os

import sqlalchemy
from flask import Flask
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session, declarative_base
from varying import varying

# SQLAlchemy supports psycopg 3 from version 2 on.
DRIVER = "psycopg2" if sqlalchemy.__version__.startswith("1.") else "psycopg"

url = sqlalchemy.engine.make_url(os.environ["DATABASE_URL"]).set(drivername=f"postgresql+{DRIVER}")
engine = sqlalchemy.create_engine(url, pool_pre_ping=True, connect_args={"connect_timeout": 2})
app = Flask(__name__)
Base = declarative_base()


class Order(Base):
    __tablename__ = "orders"
    id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True, autoincrement=False)


class Receipt(Base):
    __tablename__ = "receipts"
    order_id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True, autoincrement=False)


@app.post("/orders/<int:order>")
def place_order(order):
    try:
        with Session(engine) as session, session.begin():
            session.add_all([Order(id=order), Receipt(order_id=order)])
    except IntegrityError:
        app.logger.info("order %d was repeated", order)
    return varying()
