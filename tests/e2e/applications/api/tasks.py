from celery import Celery

app = Celery("tasks", broker="redis://redis:6379/2", backend="redis://redis:6379/3")


@app.task
def reverse(text):
    return text[::-1]
